// Anonymizes what surrounds the values of a slice: header and group names, schemas, topic configs and the source's name. A copy needs
// none of this, because it stays in the company. Header names, group names and the values of a JSON Schema's `enum` and `const` join the
// review of their topic's names, so each stays only if someone vouches for it.
import { topicConfigProblem } from '../../../../broker-core/kafka/model/topic-config-checks.ts'
import { findEnvelopePart } from '../../../contract/envelope.ts'
import type { MaskReport, SlicedGroup } from '../../../contract/slice-contents.ts'
import { numberTextOf, parseJson, writeJson } from '../../../formats/compatibility/json-text.ts'
import type { ResolvedJsonSchema } from '../../../formats/decoders/schemas/resolve-json-schema.ts'
import { findJsonStart } from '../../../masking/formats/json-leaves.ts'
import type { Domain } from '../../../masking/pseudonyms/domain.ts'
import { Pseudonyms } from '../../../masking/pseudonyms/pseudonyms.ts'
import type { MaskSummary } from '../../../masking/reports/topic-report.ts'
import type { FieldTree, Surroundings } from '../../../masking/survey/field-node.ts'
import { getJsonSchemaType, type JsonType } from '../../../masking/survey/json-schemas.ts'
import { isCommonName, isUnmistakablyData } from '../../../masking/survey/names/name-forms.ts'
import { formatList } from '../../../shared/text/lists.ts'
import type { TakenContents } from '../tables-of-contents.ts'
import { anonymizeSchemas } from './anonymize-schemas.ts'
import { isStandardHeader } from './standard-headers.ts'
import { isScalar, stripConnectSchema } from './strip-connect-schema.ts'

export interface SelectedGroups {
  readonly groups: readonly SlicedGroup[]
  /** Whether the user has named them, and so vouches for their names. */
  readonly areNamed: boolean
}

type SchemaValue = string | number

const defaultsDomain: Domain = { name: 'schema defaults', kind: 'id', mustBeUnique: false }
const namesDomain: Domain = { name: 'names around records', kind: 'id', mustBeUnique: true }
const pseudonymBytes = 8
const cachedConnectSchemasMax = 100

/** The review lists names by their node in the tree, so each of these kinds gets a node. */
const nameKinds = ['header names', 'schema values', 'consumer groups'] as const

/** Notes the name for the review. The common words apply even beside a rules file's `names`, as earlier releases listed none of these. */
const keepsName = (tree: FieldTree, kind: (typeof nameKinds)[number], name: string): boolean =>
  isCommonName(name) || tree.root.member(kind).keepsName(name)

export class SliceAnonymizer implements Surroundings {
  readonly #pseudonyms: Pseudonyms
  readonly #selectedGroups: SelectedGroups
  readonly #trees = new Map<string, FieldTree>()
  readonly #reviewedSchemas = new Map<FieldTree, WeakSet<ResolvedJsonSchema>>()
  /** Whether each value in the records' schemas stays. Topics can share a schema, so a value stays only if all of them keep it. */
  readonly #keepsSchemaValue = new Map<SchemaValue, boolean>()
  #replacesSchemaValues = false
  readonly #replacedGroups = new Set<string>()
  readonly #connectSchemas = new Map<string, string>()

  constructor(secret: string, selectedGroups: SelectedGroups, rulesVersion?: number) {
    this.#pseudonyms = new Pseudonyms(secret, new Map(), rulesVersion)
    this.#selectedGroups = selectedGroups
  }

  /** Call it before the topic is surveyed. */
  attachTo(tree: FieldTree): void {
    tree.surroundings = this
    this.#trees.set(tree.topic, tree)
    this.#reviewedSchemas.set(tree, new WeakSet())
    const { groups, areNamed } = this.#selectedGroups
    for (const { name, positions } of groups) {
      if (!positions.some(it => it.topic === tree.topic)) continue
      const isKept = areNamed ? !isUnmistakablyData(name) : keepsName(tree, 'consumer groups', name)
      if (!isKept) this.#replacedGroups.add(name)
    }
  }

  /** If not, the header's value is masked at `header.*`, which keeps the name out of the report. */
  keepsHeaderName(tree: FieldTree, name: string): boolean {
    const headers = tree.root.member('header')
    const wasKeptBefore = headers.members.has(name)
    if (wasKeptBefore || findEnvelopePart(name) !== undefined || isStandardHeader(name)) return true
    return headers.isSpelledOutByRule(name) || isCommonName(name.replace(/^x-/i, '')) || keepsName(tree, 'header names', name)
  }

  /** Notes the values of every `enum` and `const`, and the words of every pattern, for the review, also in referenced schemas. */
  reviewJsonSchema(tree: FieldTree, schema: ResolvedJsonSchema): void {
    const reviewedSchemas = this.#reviewedSchemas.get(tree) as WeakSet<ResolvedJsonSchema>
    if (reviewedSchemas.has(schema)) return
    reviewedSchemas.add(schema)
    const subschemas = Object.values(schema.parts).filter(part => typeof part === 'object')
    const listedValues = subschemas.flatMap(subschema => listSchemaValues([subschema.enum, subschema.const]))
    const patterns = subschemas.flatMap(it => [it.pattern ?? [], Object.keys(it.patternProperties ?? {})].flat())
    for (const value of [...listedValues, ...patterns.flatMap(listPatternWords)]) this.#reviewSchemaValue(tree, value)
  }

  /** Returns whether the value stays. */
  #reviewSchemaValue(tree: FieldTree, value: SchemaValue): boolean {
    const isKept = keepsName(tree, 'schema values', String(value)) && this.#keepsSchemaValue.get(value) !== false
    this.#keepsSchemaValue.set(value, isKept)
    this.#replacesSchemaValues ||= !isKept
    return isKept
  }

  isReplacedSchemaValue(value: unknown): boolean {
    return this.#keepsSchemaValue.get(value as SchemaValue) === false
  }

  /** Gives a masked JSON value the pseudonyms that its stripped schema will list. */
  replaceSchemaValues(bytes: Buffer, start: number, schema: ResolvedJsonSchema): Buffer {
    if (!this.#replacesSchemaValues) return bytes
    let isChanged = false
    const replaceIn = (json: unknown, type: JsonType | undefined): unknown => {
      if (Array.isArray(json)) return json.map((item, index) => replaceIn(item, type?.item(index)))
      if (!isScalar(json)) {
        const members = Object.entries(json as object)
        return Object.fromEntries(members.map(([name, it]) => [name, replaceIn(it, type?.field(name) ?? type?.mapValue)]))
      }
      const numberText = numberTextOf(json)
      const value = numberText === undefined ? json : Number(numberText)
      // In other fields, an equal number is a coincidence.
      const isListed = numberText === undefined || type?.symbols?.includes(String(value)) || type?.constants?.includes(value)
      const isReplaced = (isListed === true && this.isReplacedSchemaValue(value)) || this.#hasReplacedPatternWord(value, type)
      if (!isReplaced) return json
      isChanged = true
      return this.#createValuePseudonym(value as SchemaValue)
    }
    const original = parseJson(bytes.toString('utf8', findJsonStart(bytes, start)), token => token)
    const replaced = replaceIn(original, getJsonSchemaType(schema))
    return isChanged ? Buffer.concat([bytes.subarray(0, start), Buffer.from(writeJson(replaced))]) : bytes
  }

  /** Every record repeats its schema, so the results are cached. */
  stripConnectSchema(tree: FieldTree, json: string): string {
    // Until every topic has been surveyed, another one may still replace a symbol.
    const key = `${tree.topic} ${tree.isSurveying} ${json}`
    if (this.#connectSchemas.size === cachedConnectSchemasMax) this.#connectSchemas.clear()
    if (!this.#connectSchemas.has(key)) {
      const keepsSymbol = (symbol: string) => symbol === '' || this.#reviewSchemaValue(tree, symbol)
      this.#connectSchemas.set(key, stripConnectSchema(json, { maskText: this.#maskDefault, keepsSymbol }))
    }
    return this.#connectSchemas.get(key) as string
  }

  /** Returns the pseudonym of a header's name, or undefined if the name stays. */
  replaceHeaderName(tree: FieldTree, name: string): string | undefined {
    return this.keepsHeaderName(tree, name) ? undefined : this.#replacePrivatePart(name)
  }

  /** Adds what the report says about these names. */
  reviseSummary({ masked, reports }: MaskSummary): MaskSummary {
    const isReplaced = (text: string) => this.isReplacedSchemaValue(text) || this.isReplacedSchemaValue(Number(text))
    const reviseReport = ({ safeValues, ...report }: MaskReport): MaskReport => ({
      ...report,
      ...(safeValues && { safeValues: safeValues.map(it => ({ ...it, values: it.values.filter(value => !isReplaced(value)) })) }),
      warnings: [...report.warnings, ...warnAboutUnconfirmedNames(this.#trees.get(report.topic) as FieldTree)],
    })
    return { masked, reports: reports.map(reviseReport) }
  }

  /** Throws REFUSED if a schema cannot be parsed. */
  async anonymizeContents({ takenAtMs, topics, schemas, groups }: TakenContents): Promise<TakenContents> {
    return {
      takenAtMs,
      source: 'an anonymized source',
      isAnonymized: true,
      topics: topics.map(topic => ({ ...topic, settings: pickKafkaConfigs(topic.settings) })),
      schemas: await anonymizeSchemas(schemas, {
        topics: topics.map(topic => topic.name),
        maskText: this.#maskDefault,
        createPseudonym: this.#createPseudonym,
        removesPattern: pattern => this.#listReplacedWords(pattern).length > 0,
        replaceSchemaValue: value => (this.#isVouchedFor(value) ? undefined : this.#createValuePseudonym(value)),
      }),
      // Applications may store anything in the metadata of a committed offset.
      groups: groups.map(({ name, kind, positions }) => ({
        name: this.#replacedGroups.has(name) ? this.#replacePrivatePart(name) : name,
        kind,
        positions: positions.map(position => ({ ...position, metadata: '' })),
      })),
    }
  }

  /** A slice of a log directory also has schemas that no record uses. Their values were not reviewed, and no record depends on them. */
  #isVouchedFor(value: SchemaValue): boolean {
    return this.#keepsSchemaValue.get(value) ?? (value === '' || isCommonName(String(value)))
  }

  /** A pattern such as `^(ada|ben)$` is an enum in another form, so it stays only if all its words do. */
  #listReplacedWords(pattern: string): string[] {
    return listPatternWords(pattern).filter(word => !this.#isVouchedFor(word))
  }

  /** Masking generates values from a field's pattern. */
  #hasReplacedPatternWord(value: unknown, type: JsonType | undefined): boolean {
    if (typeof value !== 'string') return false
    const patterns = type?.findConstraint?.(value, 'string')?.patterns ?? []
    return patterns.some(pattern => this.#listReplacedWords(pattern).some(word => value.includes(word)))
  }

  readonly #maskDefault = (text: string): string => this.#pseudonyms.get(text, 'text', defaultsDomain)

  /** Unlike a pseudonym of the same shape, this cannot collide with a short name that stays. */
  readonly #createPseudonym = (name: string): string =>
    this.#pseudonyms.random(name, namesDomain, pseudonymBytes).toString('hex', 0, pseudonymBytes)

  #createValuePseudonym(value: SchemaValue): SchemaValue {
    const pseudonym = this.#createPseudonym(String(value))
    const exactHexDigits = 13
    return typeof value === 'string' ? pseudonym : Number.parseInt(pseudonym.slice(0, exactHexDigits), 16)
  }

  /** Common words at the start stay, as in `user-3fa9…`, because applications may select headers by a prefix. */
  #replacePrivatePart(name: string): string {
    const words = name.match(/[A-Za-z]+[-_:]/gy) ?? []
    const privateAt = words.findIndex(word => word !== 'x-' && !isCommonName(word.slice(0, -1)))
    return (privateAt === -1 ? words : words.slice(0, privateAt)).join('') + this.#createPseudonym(name)
  }
}

/** A rules file's `names` replaces all other names without a review. */
function warnAboutUnconfirmedNames({ root, names: { confirmedNames } }: FieldTree): string[] {
  const isUnconfirmed = (name: string) => confirmedNames?.has(name) === false && !isUnmistakablyData(name)
  const kinds = nameKinds.filter(kind => root.members.get(kind)?.listNotedNames().some(isUnconfirmed))
  return kinds.length === 0 ? [] : [`Some ${formatList(kinds)} were replaced, because the rules file does not confirm them.`]
}

/** Lists the texts and numbers in a JSON value, including its names. */
function listSchemaValues(json: unknown): SchemaValue[] {
  if (typeof json === 'number' || (typeof json === 'string' && json !== '')) return [json]
  if (typeof json !== 'object' || json === null) return []
  return (Array.isArray(json) ? json : Object.entries(json).flat()).flatMap(listSchemaValues)
}

/** Escapes, character classes, quantifiers and the names of groups. */
const patternSyntax = /\\(?:[pPu]\{[^}]*\}|[ux][\da-fA-F]{2,4}|.)|\[(?:\\.|[^\]\\])*\]|\{[\d,]*\}|\(\?<\w+>/gs

/** Lists the words and numbers that a regular expression spells out. */
const listPatternWords = (pattern: string): string[] => pattern.replace(patternSyntax, ' ').match(/[\p{L}\p{N}]{2,}/gu) ?? []

/** Kafka's own configs are numbers and fixed words. Those of vendors may name racks or buckets, and an import ignores them anyway. */
const pickKafkaConfigs = (settings: Readonly<Record<string, string>>): Record<string, string> =>
  Object.fromEntries(Object.entries(settings).filter(([name, value]) => topicConfigProblem(name, value) === undefined))
