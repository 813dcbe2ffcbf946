import type { SchemaType } from './views/registry.ts'

export const framings = [
  'confluent',
  'confluent-header',
  'apicurio',
  'apicurio-headers',
  'glue',
  'spring',
  'single-object',
  'bare',
] as const

export const schemaIdKinds = ['id', 'guid', 'content-id', 'global-id', 'glue-version', 'version', 'fingerprint'] as const

/**
 * How a Protobuf value says which message it is: by Confluent's indexes, by a name before the message, by Apicurio's header, by its
 * position among the sorted names (AWS Glue), or not at all.
 */
export const messageNamings = ['indexes', 'name', 'full-name', 'header', 'position', 'none'] as const

/** What a serializer puts around a key or value. Decoding returns it, and encoding takes it. Plain bytes, such as JSON text, have none. */
export interface Envelope {
  readonly framing: (typeof framings)[number]
  /** Missing if the schema is not available. */
  readonly format?: SchemaType | undefined
  /** Missing for the framing `bare`. */
  readonly id?: EnvelopeId | undefined
  /** For AWS Glue. */
  readonly compression?: 'zlib' | undefined
  /** Missing if the registry does not report them, as for a deleted version. */
  readonly subject?: string | undefined
  readonly version?: number | undefined
  /** The name of the schema, if it comes from a file instead of a registry. */
  readonly localSchema?: string | undefined
  readonly message?: ProtobufMessage | undefined
  readonly messageNaming?: (typeof messageNamings)[number] | undefined
  /** The text headers that accompany an id in Apicurio's headers. */
  readonly headers?: readonly { readonly name: string; readonly text: string }[] | undefined
}

/** A message of a Protobuf schema. */
export interface ProtobufMessage {
  /** The full name: `shop.Order.Line`. */
  readonly name: string
  /** The message indexes as written in the value. Clients number nested messages in two different ways. */
  readonly indexes?: readonly number[] | undefined
}

export interface EnvelopeId {
  readonly kind: (typeof schemaIdKinds)[number]
  /** A decimal number, or a UUID. */
  readonly value: string
  /** For Apicurio's ids. */
  readonly sizeBytes?: 4 | 8 | undefined
}

const nameHeaders = (part: 'key' | 'value') =>
  ({
    confluentId: `__${part}_schema_id`,
    globalId: `apicurio.${part}.globalId`,
    contentId: `apicurio.${part}.contentId`,
    avroEncoding: `apicurio.${part}.encoding`,
    javaClass: `apicurio.${part}.msgType`,
    message: part === 'key' ? 'apicurio.protobuf.type.key' : 'apicurio.protobuf.type',
  }) as const

/** The names of the headers that can belong to an envelope. */
export const envelopeHeaders = { key: nameHeaders('key'), value: nameHeaders('value') } as const

const partsByHeader: ReadonlyMap<string, 'key' | 'value'> = new Map(
  (['key', 'value'] as const).flatMap(part => Object.values(envelopeHeaders[part]).map(name => [name, part] as const)),
)

/** Returns the part to whose envelope a header belongs. Undefined for the application's own headers. */
export const findEnvelopePart = (header: string): 'key' | 'value' | undefined => partsByHeader.get(header)

export const formatNames = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON' } as const

/** Describes an envelope without its schema, such as `Avro in Confluent’s wire format`. */
export function describeEnvelope({ framing, format, id, messageNaming }: Envelope): string {
  const name = format === undefined ? 'data' : formatNames[format]
  switch (framing) {
    case 'confluent':
      return `${name} in Confluent’s wire format`
    case 'confluent-header':
      return `${name} with Confluent’s schema header`
    case 'apicurio':
      return `${name} after Apicurio’s ${id?.sizeBytes ?? 4}-byte id${messageNaming?.endsWith('name') ? ' and the message name' : ''}`
    case 'apicurio-headers':
      return `${name} with Apicurio’s headers`
    case 'glue':
      return `${name} with the AWS Glue header`
    case 'spring':
      return `${name} with Spring’s contentType header`
    case 'single-object':
      return `single-object ${name}`
    case 'bare':
      return `${name} without a schema id`
  }
}
