// Recognizes the envelope that Kafka Connect's `JsonConverter` writes around a value, and locates its payload.
import { afterBlanks, afterValue, closeBrace, comma, openBrace } from '../../../formats/json/json-bytes.ts'
import { parseConnectSchema } from '../survey/connect-schemas.ts'
import type { JsonType } from '../survey/json-schemas.ts'
import { failed, findValue, hasBytesAt } from './json-positions.ts'

const schemaName = Buffer.from('"schema"')
const payloadName = Buffer.from('"payload"')
const connectSchemas = new Map<string, JsonType | undefined>()
const connectSchemasMax = 100

interface ConnectEnvelope {
  /** Undefined if the schema is null. */
  readonly payloadType: JsonType | undefined
  readonly payloadAt: number
  readonly end: number
}

/** Detects Kafka Connect's `{"schema":…,"payload":…}`. Its schema describes the fields, and has to stay as it is. */
export function findEnvelope(bytes: Buffer, from: number): ConnectEnvelope | undefined {
  if (bytes[from] !== openBrace) return undefined
  const firstAt = afterBlanks(bytes, from + 1)
  const isSchemaFirst = hasBytesAt(bytes, firstAt, schemaName)
  const first = locateMember(bytes, firstAt, isSchemaFirst ? schemaName : payloadName, comma)
  if (first === undefined) return undefined
  const second = locateMember(bytes, first.next, isSchemaFirst ? payloadName : schemaName, closeBrace)
  if (second === undefined) return undefined
  const schema = isSchemaFirst ? first : second
  const payload = isSchemaFirst ? second : first
  const schemaJson = bytes.toString('utf8', schema.start, schema.end)
  const payloadType = getConnectType(schemaJson)
  if (payloadType === undefined && schemaJson !== 'null') return undefined
  return { payloadType, payloadAt: payload.start, end: second.next }
}

function getConnectType(schemaJson: string): JsonType | undefined {
  if (!connectSchemas.has(schemaJson)) {
    if (connectSchemas.size === connectSchemasMax) connectSchemas.clear()
    connectSchemas.set(schemaJson, parseConnectSchema(JSON.parse(schemaJson)))
  }
  return connectSchemas.get(schemaJson)
}

/** The range of a member's value, and the position after the separator that follows it. */
interface MemberLocation {
  readonly start: number
  readonly end: number
  readonly next: number
}

/** Returns undefined unless the member at this position has the name and is followed by the separator. */
function locateMember(bytes: Buffer, at: number, name: Buffer, separator: number): MemberLocation | undefined {
  if (!hasBytesAt(bytes, at, name)) return undefined
  const start = findValue(bytes, at + name.length)
  if (start === failed) return undefined
  const end = afterValue(bytes, start)
  if (end === failed) return undefined
  const separatorAt = afterBlanks(bytes, end)
  return bytes[separatorAt] === separator ? { start, end, next: afterBlanks(bytes, separatorAt + 1) } : undefined
}
