// Spring Cloud Stream's Avro converter writes bare Avro, and names its schema in the content type: `application/vnd.order.v1+avro`.
import { isJson } from '../../../shared/json/json-scanner.ts'
import type { LogHeader } from '../../log-record.ts'
import type { Framing } from './framings.ts'
import { versionKey } from './schema-keys.ts'

export const springHeaderName = 'contentType'
/** Older header mappers put it in quotes. */
const contentType = /^"?application\/vnd\.(?<subject>[^\s"/]+)\.v(?<version>\d{1,9})\+avro"?$/
const utf8 = new TextDecoder()

const matchHeader = ({ name, value }: LogHeader): RegExpExecArray | null =>
  name === springHeaderName && value !== null ? contentType.exec(utf8.decode(value)) : null

export const isSpringSchemaHeader = (header: LogHeader): boolean => matchHeader(header) !== null

const isContentType = ({ name }: LogHeader): boolean => name === springHeaderName

/** Only values have a content type. */
export function readSpringFraming(part: 'key' | 'value', headers: readonly LogHeader[]): Framing | undefined {
  const header = part === 'value' ? headers.findLast(isContentType) : undefined
  const match = header === undefined ? null : matchHeader(header)
  if (match === null) return undefined
  const { subject, version } = match.groups as Record<'subject' | 'version', string>
  return {
    kind: 'spring',
    id: { kind: 'version', value: version },
    schema: versionKey(subject, Number(version)),
    name: `schema ${subject}.v${version}`,
    isInHeaders: true,
    start: 0,
  }
}

export const writeSpringHeader = (subject: string, version: number): LogHeader => ({
  name: springHeaderName,
  value: Buffer.from(`application/vnd.${subject}.v${version}+avro`),
})

/** Lists the Java type of each header, as JSON. */
export const springTypesHeader = 'spring_json_header_types'

/** Spring's mapper leaves a header as bytes unless its type is listed, and the converter then rejects the record. */
export function declareContentType(types: Uint8Array | null | undefined): Uint8Array {
  const text = utf8.decode(types ?? undefined)
  const others: unknown = text.startsWith('{') && isJson(text) ? JSON.parse(text) : {}
  return Buffer.from(JSON.stringify({ ...(others as object), [springHeaderName]: 'java.lang.String' }))
}
