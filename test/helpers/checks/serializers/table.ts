// The table of other people's serializers: one row for each configuration and format.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export const libraries = ['confluent', 'apicurio-2', 'apicurio-3', 'glue', 'spring'] as const
export type Library = (typeof libraries)[number]

const formats = ['AVRO', 'PROTOBUF', 'JSON'] as const
export type Format = (typeof formats)[number]

export interface Row {
  /** Names the row, and is the topic of its records. */
  readonly topic: string
  readonly library: Library
  readonly format: Format
  /** The settings that differ from the library's defaults and affect what it writes. */
  readonly settings: Readonly<Record<string, string>>
}

const createRows = (library: Library, name: string, settings: Row['settings'] = {}, only: readonly Format[] = formats): Row[] =>
  only.map(format => ({ topic: `${library}-${name}-${format.toLowerCase()}`, library, format, settings }))

const idInPayload = { 'apicurio.registry.headers.enabled': 'false' }
const useContentId = { 'apicurio.registry.use-id': 'contentId' }

export const rows: readonly Row[] = [
  ...createRows('confluent', 'default'),
  ...createRows('confluent', 'guid-header', { 'schema.id.serializer': 'header_schema_id_serializer' }),
  ...createRows('apicurio-2', 'default'),
  ...createRows('apicurio-2', 'id-in-payload', idInPayload),
  ...createRows('apicurio-2', 'content-id', useContentId),
  ...createRows('apicurio-2', 'content-id-in-payload', { ...idInPayload, ...useContentId }),
  ...createRows('apicurio-2', 'as-confluent', { ...idInPayload, 'apicurio.registry.as-confluent': 'true' }),
  ...createRows('apicurio-3', 'default'),
  ...createRows('glue', 'default'),
  ...createRows('spring', 'default', {}, ['AVRO']),
]

/** The value that every row's serializer was given, and that we must show. */
export const order = {
  id: '0b9f3c52-7a41-4c8e-9d26-5f1e8a7b3c90',
  customer: 'Zoë',
  cents: 1250,
  state: 'PAID',
  tags: ['gift', 'express'],
}

/** Has the schemas of the order, and what each library made of it. */
export const tableFolder = join(import.meta.dirname, '../../../fixtures/serializers/table')

/** A record's value and headers, in hex. */
export interface SerializedRecord {
  readonly value: string
  readonly headers: readonly (readonly [name: string, value: string])[]
}

/** A schema as a serializer registered it. The subject is an artifact in Apicurio, and a schema name in Glue. */
export interface Registration {
  readonly subject: string
  readonly schema: string
  /** Apicurio 3 registers each named Avro type by itself, and refers to it by this name. */
  readonly references?: readonly (Registration & { readonly name: string })[]
}

export interface Recording extends SerializedRecord {
  readonly topic: string
  /** As text. */
  readonly key: string
  readonly registered: Registration
}

export const findRecordingFile = (library: Library): string => join(tableFolder, `${library}.jsonl`)

export function readRecording({ library, topic }: Row): Recording {
  const lines = readFileSync(findRecordingFile(library), 'utf8').trim().split('\n')
  const found = lines.map(line => JSON.parse(line) as Recording).find(recording => recording.topic === topic)
  if (found === undefined) throw new Error(`${topic} has not been recorded`)
  return found
}
