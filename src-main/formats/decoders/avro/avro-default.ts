import { isObject } from '../../../shared/json/is-object.ts'
import { LongNumber, type ExactJson } from '../../json/exact-json.ts'
import { parsePlainScalar } from './avro-scalars.ts'
import { branchName, type AvroRecord, type AvroType } from './avro-type.ts'

/**
 * Converts a field's default from the schema's notation to the JSON that the encoder takes. Schemas write bytes as a string with one
 * character per byte, and a union's value without its branch name. That value should match the first branch, but in many schemas it
 * matches another. Returns undefined if the default does not match the type.
 */
export function convertDefault(type: AvroType, defaultValue: unknown): ExactJson | undefined {
  switch (type.kind) {
    case 'union':
      return convertUnion(type.branches, defaultValue)
    case 'array':
      return Array.isArray(defaultValue)
        ? keepIfAllDefined(defaultValue.map(item => convertDefault(type.items, item)))
        : undefined
    case 'map':
      return isObject(defaultValue) ? convertMembers(defaultValue, () => type.values) : undefined
    case 'record':
      return isObject(defaultValue) ? convertMembers(defaultValue, name => findFieldType(type, name)) : undefined
    case 'bytes':
    case 'fixed':
      return typeof defaultValue === 'string'
        ? keepIfValid(type, `0x${Buffer.from(defaultValue, 'latin1').toString('hex')}`)
        : undefined
    default:
      return keepIfValid(
        type,
        typeof defaultValue === 'bigint' ? new LongNumber(String(defaultValue)) : (defaultValue as ExactJson),
      )
  }
}

/** Uses the first branch that matches. The result is `{ branchName: value }`, except that null is not wrapped. */
function convertUnion(branches: readonly AvroType[], defaultValue: unknown): ExactJson | undefined {
  for (const branch of branches) {
    const json = convertDefault(branch, defaultValue)
    if (json !== undefined) return json === null ? null : new Map([[branchName(branch), json]])
  }
  return undefined
}

const keepIfValid = (type: AvroType, json: ExactJson): ExactJson | undefined =>
  parsePlainScalar(type, json) === undefined ? undefined : json

const findFieldType = ({ fields }: AvroRecord, name: string): AvroType | undefined => fields.find(it => it.name === name)?.type

/** Converts the entries of a map or the fields of a record. Returns undefined if any of them does not match its type. */
function convertMembers(
  object: Readonly<Record<string, unknown>>,
  findMemberType: (name: string) => AvroType | undefined,
): ExactJson | undefined {
  const entries = Object.entries(object).map(([name, value]) => {
    const type = findMemberType(name)
    return [name, type === undefined ? undefined : convertDefault(type, value)] as const
  })
  return entries.some(([, json]) => json === undefined) ? undefined : new Map(entries as [string, ExactJson][])
}

const keepIfAllDefined = (items: readonly (ExactJson | undefined)[]): ExactJson | undefined =>
  items.includes(undefined) ? undefined : (items as readonly ExactJson[])
