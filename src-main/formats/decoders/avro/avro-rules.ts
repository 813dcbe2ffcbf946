// The rules of Avro's specification that a schema can break and still be readable, such as those for names and duplicates.
// Each `check…` function throws an Error that explains the violation, if the given `AvroRules` include that rule.
import { branchName, shortNameOf, type AvroType } from './avro-type.ts'

/**
 * How strictly a schema is validated:
 * - `none`: for decoding, which accepts any schema that can be interpreted.
 * - `old`: for registered schemas, which may break the rules that older parsers did not enforce.
 * - `new`: for new schemas, which must follow every rule.
 */
export type AvroRules = 'none' | 'old' | 'new'

const asciiName = /^[A-Za-z_][A-Za-z0-9_]*$/
/** Older parsers allowed letters and digits of all languages. */
const unicodeName = /^[\p{L}_][\p{L}\p{Nd}_]*$/u

/** Checks a name without dots, such as that of a field. */
export function checkAvroName(name: string, rules: AvroRules): void {
  if (rules === 'none') return
  const allowed = rules === 'new' ? asciiName : unicodeName
  if (!allowed.test(name)) throw new Error(`${JSON.stringify(name)} is not a name that Avro allows`)
}

/** Checks a name such as `shop.Order`. The namespace, `shop`, must be valid only in a new schema. */
export function checkFullName(name: string, rules: AvroRules): void {
  const parts = rules === 'new' ? name.split('.') : [shortNameOf(name)]
  for (const part of parts) checkAvroName(part, rules)
}

export function checkUnionBranches(branches: readonly AvroType[], rules: AvroRules): void {
  if (rules === 'none') return
  if (branches.some(({ kind }) => kind === 'union')) throw new Error('a union stands directly in another union')
  const duplicate = findDuplicate(branches.map(branchName))
  if (duplicate !== undefined) throw new Error(`a union has ${duplicate} twice`)
}

export function checkUniqueFields(fieldNames: readonly string[], recordName: string, rules: AvroRules): void {
  if (rules === 'none') return
  const duplicate = findDuplicate(fieldNames)
  if (duplicate !== undefined) throw new Error(`${recordName} has the field ${duplicate} twice`)
}

const findDuplicate = (names: readonly string[]): string | undefined => names.find((name, index) => names.indexOf(name) < index)

/** Checks a field's optional attribute `order`, which says how the field is sorted. */
export function checkSortOrder(order: unknown, fieldName: string, rules: AvroRules): void {
  if (rules === 'none' || order === undefined) return
  if (!/^(ascending|descending|ignore)$/i.test(String(order)))
    throw new Error(`the order of ${fieldName} is not ascending, descending or ignore`)
}

export function checkEnumSymbols(given: readonly unknown[], name: string, defaultSymbol: unknown, rules: AvroRules): void {
  if (rules === 'none') return
  if (rules === 'new' && given.some(symbol => typeof symbol !== 'string'))
    throw new Error(`a symbol of enum ${name} is not a text`)
  const symbols = given.map(String)
  for (const symbol of symbols) checkAvroName(symbol, rules)
  if (new Set(symbols).size < symbols.length) throw new Error(`enum ${name} has a symbol twice`)
  if (defaultSymbol !== undefined && !symbols.includes(String(defaultSymbol)))
    throw new Error(`the default of enum ${name} is none of its symbols`)
}

export function checkAvroAliases(aliases: unknown, rules: AvroRules): void {
  if (rules !== 'new' || aliases === undefined) return
  if (!Array.isArray(aliases)) throw new Error('"aliases" must be a list')
  for (const alias of aliases as readonly unknown[]) {
    if (typeof alias !== 'string') throw new Error(`the alias ${JSON.stringify(alias)} is not a text`)
    checkFullName(alias, rules)
  }
}
