import { isObject } from '../../../shared/json/is-object.ts'
import { LongNumber, type ExactJson } from '../../json/exact-json.ts'
import { parsePlainScalar } from './avro-scalars.ts'
import { branchName, type AvroRecord, type AvroType } from './avro-type.ts'

/**
 * Converts a field's default from the schema's notation to the JSON that the encoder takes. Schemas write bytes as a string with one
 * character per byte, and a union's value without its branch name. That value should match the first branch, but in many schemas it
 * matches another. Returns undefined if it matches none.
 */
export function convertDefault(type: AvroType, fallback: unknown): ExactJson | undefined {
  switch (type.kind) {
    case 'union':
      return ofUnion(type.branches, fallback)
    case 'array':
      return Array.isArray(fallback) ? allDefined(fallback.map(item => convertDefault(type.items, item))) : undefined
    case 'map':
      return isObject(fallback) ? members(fallback, () => type.values) : undefined
    case 'record':
      return isObject(fallback) ? members(fallback, name => fieldType(type, name)) : undefined
    case 'bytes':
    case 'fixed':
      return typeof fallback === 'string' ? fitting(type, `0x${Buffer.from(fallback, 'latin1').toString('hex')}`) : undefined
    default:
      return fitting(type, typeof fallback === 'bigint' ? new LongNumber(String(fallback)) : (fallback as ExactJson))
  }
}

function ofUnion(branches: readonly AvroType[], fallback: unknown): ExactJson | undefined {
  for (const branch of branches) {
    const json = convertDefault(branch, fallback)
    if (json !== undefined) return json === null ? null : new Map([[branchName(branch), json]])
  }
  return undefined
}

const fitting = (type: AvroType, json: ExactJson): ExactJson | undefined =>
  parsePlainScalar(type, json) === undefined ? undefined : json

const fieldType = ({ fields }: AvroRecord, name: string): AvroType | undefined => fields.find(it => it.name === name)?.type

function members(
  object: Readonly<Record<string, unknown>>,
  typeOf: (name: string) => AvroType | undefined,
): ExactJson | undefined {
  const entries = Object.entries(object).map(([name, value]) => {
    const type = typeOf(name)
    return [name, type === undefined ? undefined : convertDefault(type, value)] as const
  })
  return entries.some(([, json]) => json === undefined) ? undefined : new Map(entries as [string, ExactJson][])
}

const allDefined = (items: readonly (ExactJson | undefined)[]): ExactJson | undefined =>
  items.includes(undefined) ? undefined : (items as readonly ExactJson[])
