// Updates the headers that name the schema of a record's key or value (its "part"), after that part has been encoded anew.
// Deserializers prefer a schema id in a header to the one in the payload, so an outdated header would make them use the wrong schema.
// Example: a record has the headers [traceId, __value_schema_id], and its new value has the schema id in a prefix → [traceId].
import { findEnvelopePart } from '../../contract/envelope.ts'
import { declareContentType, isSpringSchemaHeader, springTypesHeader } from '../../formats/decoders/schemas/spring-header.ts'
import type { LogHeader } from '../../formats/log-record.ts'

/** A header of a record that is about to be produced. A `LogHeader` is the same, except that it calls the key `name`. */
interface ProducedHeader {
  readonly key: string
  readonly value: Uint8Array | null
}

/** Removes the headers that name the part's schema, and inserts `newHeaders`, of which there may be none. */
export function replaceEnvelopeHeaders(
  headers: readonly ProducedHeader[],
  part: 'key' | 'value',
  newHeaders: readonly LogHeader[],
): readonly ProducedHeader[] {
  const isOutdated = (header: ProducedHeader): boolean =>
    namesSchemaOfPart(header, part) || newHeaders.some(({ name }) => name === header.key)
  const firstOutdatedIndex = headers.findIndex(isOutdated)
  const hasOutdated = firstOutdatedIndex >= 0
  if (!hasOutdated && newHeaders.length === 0) return headers
  const keptHeaders = headers.filter(header => !isOutdated(header))
  // The new headers take the position of the old ones, or else go to the end.
  const insertIndex = hasOutdated ? firstOutdatedIndex : keptHeaders.length
  const result = keptHeaders.toSpliced(insertIndex, 0, ...newHeaders.map(({ name, value }) => ({ key: name, value })))
  return newHeaders.some(isSpringSchemaHeader) ? withSpringTypes(result) : result
}

function namesSchemaOfPart({ key, value }: ProducedHeader, part: 'key' | 'value'): boolean {
  const isConfluentOrApicurioHeader = findEnvelopePart(key) === part
  // Spring names a schema in its `contentType` header, which always describes the value.
  return isConfluentOrApicurioHeader || (part === 'value' && isSpringSchemaHeader({ name: key, value }))
}

/**
 * Spring can only read its `contentType` header if a second header, `springTypesHeader`, declares its Java type:
 * `{"contentType":"java.lang.String"}`. This function adds that declaration, and creates the second header if the record lacks it.
 */
function withSpringTypes(headers: readonly ProducedHeader[]): readonly ProducedHeader[] {
  const index = headers.findLastIndex(({ key }) => key === springTypesHeader)
  const typesHeader = { key: springTypesHeader, value: declareContentType(headers[index]?.value) }
  return index < 0 ? [...headers, typesHeader] : headers.with(index, typesHeader)
}
