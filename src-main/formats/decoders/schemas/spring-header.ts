// Spring Cloud Stream's Avro converter writes bare Avro, and names its schema in the content type: `application/vnd.order.v1+avro`.
import { isJson } from '../../../shared/json/json-scanner.ts'
import type { LogHeader } from '../../log-record.ts'
import type { Framing } from './framings.ts'
import { versionKey } from './schema-keys.ts'

export const springHeaderName = 'contentType'
/** Older versions of Spring's header mapper put the content type in quotes. */
const contentTypePattern = /^"?application\/vnd\.(?<subject>[^\s"/]+)\.v(?<version>\d{1,9})\+avro"?$/
const utf8 = new TextDecoder()

const matchHeader = ({ name, value }: LogHeader): RegExpExecArray | null =>
  name === springHeaderName && value !== null ? contentTypePattern.exec(utf8.decode(value)) : null

export const isSpringSchemaHeader = (header: LogHeader): boolean => matchHeader(header) !== null

const isContentType = ({ name }: LogHeader): boolean => name === springHeaderName

/** Reads which schema the headers name (the "framing"). Returns undefined for a key, because the content type describes the value. */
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
    // The value has no prefix, so its data starts at the first byte.
    start: 0,
  }
}

export const writeSpringHeader = (subject: string, version: number): LogHeader => ({
  name: springHeaderName,
  value: Buffer.from(`application/vnd.${subject}.v${version}+avro`),
})

/** The header in which Spring lists the Java type of each other header, as JSON: `{"contentType":"java.lang.String"}`. */
export const springTypesHeader = 'spring_json_header_types'

/**
 * Returns the value of `springTypesHeader` with `contentType` added as a string. Spring's header mapper leaves a header as bytes unless
 * its type is listed, and the Avro converter then rejects the record.
 */
export function declareContentType(types: Uint8Array | null | undefined): Uint8Array {
  const text = utf8.decode(types ?? undefined)
  const declaredTypes: unknown = text.startsWith('{') && isJson(text) ? JSON.parse(text) : {}
  return Buffer.from(JSON.stringify({ ...(declaredTypes as object), [springHeaderName]: 'java.lang.String' }))
}
