// Creates records from a produce request. Its key, value and headers are templates whose placeholders, such as `{{uuid}}` or
// `{{line}}`, are filled in for each record. A key or value can also be generated from its schema.
import type { ProducerRecord } from '../../../broker-core/client/producer/producer-types.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { type EncodedRecord, encodePart, type PartEncoders, type TypedPart, withEnvelopeHeaders } from './encode-record.ts'
import { startGenerating } from './samples/generated-parts.ts'
import { compileTemplate, type TemplateContext, type Template } from './template.ts'

type ProduceManyRequest = ParsedOf<'records.produceMany'>
export type BytesToSend = Omit<ProducerRecord<Uint8Array, Uint8Array>, keyof EncodedRecord> & EncodedRecord

/**
 * Returns a function that creates one record per call. Throws BAD_INPUT for an invalid template. The returned function throws BAD_INPUT
 * if a filled-in text cannot be encoded.
 */
export function createRecordFactory(
  request: Pick<ProduceManyRequest, 'topic' | 'partition' | 'key' | 'value' | 'headers'> &
    Partial<Pick<ProduceManyRequest, 'generate' | 'seed'>>,
  encoders?: PartEncoders,
): (context: TemplateContext) => BytesToSend {
  // A part is the key or the value. `typed` is the part as the user typed it: a text and its encoding.
  const compilePart = (name: 'key' | 'value') => {
    const typed = request[name]
    const isGeneratedFromSchema = request.generate?.includes(name) === true
    if (!isGeneratedFromSchema) return compileTypedPart(typed, name, encoders)
    const generate = startGenerating({ name, typed, seed: request.seed ?? null }, encoders)
    return ({ nowMs }: TemplateContext) => encodePart(typed && { ...typed, text: generate(nowMs) }, name, encoders)
  }
  const createKey = compilePart('key')
  const createValue = compilePart('value')
  const headers = request.headers.map(({ name, value: typed }, index) => ({
    name,
    value: compileTypedPart(typed, `headers.${index}.value`, encoders),
  }))
  const partitionField = request.partition === null ? {} : { partition: request.partition }
  return context => ({
    topic: request.topic,
    key: createKey(context),
    value: createValue(context),
    // Adds the headers in which some serializers name the schema of the key or value.
    headers: withEnvelopeHeaders(
      headers.map(header => ({ key: header.name, value: header.value(context) })),
      encoders,
    ),
    timestamp: context.nowMs,
    ...partitionField,
  })
}

function compileTypedPart(
  typed: TypedPart | null,
  fieldName: string,
  encoders: PartEncoders | undefined,
): (context: TemplateContext) => Uint8Array | null {
  if (typed === null) return () => null
  const template: Template = compileTemplate(typed.text, fieldName)
  return context => encodePart({ ...typed, text: template(context) }, fieldName, encoders)
}
