// Parses an Avro, JSON or Protobuf schema for the built-in schema registry, together with the schemas that it references. The result has
// the text to store, and a canonical form for finding duplicates: the Avro schemas `{"type": "string"}` and `"string"` have the same one.
// `isNormalized` corresponds to the option `normalize=true` of the registry's API.
import { findAvroProblems } from '../formats/compatibility/avro/avro-compatibility.ts'
import { readAvroSchema } from '../formats/compatibility/avro/read-avro-schema.ts'
import type { AvroNames } from '../formats/decoders/avro/avro-schema.ts'
import type { AvroType } from '../formats/decoders/avro/avro-type.ts'
import { formatAvroSchema } from '../formats/compatibility/avro/avro-text.ts'
import { findJsonProblems } from '../formats/compatibility/json-schema/json-compatibility.ts'
import { type JsonSchema, readJsonSchema } from '../formats/compatibility/json-schema/json-schema.ts'
import { formatAsDecimal, parseJson, formatStoredJson, stripComments, writeJson } from '../formats/compatibility/json-text.ts'
import type { Problem } from '../formats/compatibility/problem.ts'
import { foldAllMapEntries } from '../formats/decoders/protobuf/map-entries.ts'
import { parseDocument } from '../formats/decoders/protobuf/parsing/parse-document.ts'
import { decompileProto, isCompiledProto } from '../formats/decoders/protobuf/proto-descriptor.ts'
import {
  checkDocument,
  type ProtoSchema,
  readProtoSchema,
  createTypeResolver,
} from '../formats/compatibility/protobuf/proto-schema.ts'
import { formatDocument } from '../formats/compatibility/protobuf/document-text.ts'
import { normalizeDocument } from '../formats/compatibility/protobuf/normalize-document.ts'
import { findProtoProblems } from '../formats/compatibility/protobuf/proto-compatibility.ts'
import type { SchemaType } from '../contract/views/registry.ts'
import type { ReferencedSchema } from '../formats/decoders/schemas/schema-references.ts'

type TypedSchema =
  | { readonly type: 'AVRO'; readonly schema: AvroType }
  | { readonly type: 'JSON'; readonly schema: JsonSchema }
  | { readonly type: 'PROTOBUF'; readonly schema: ProtoSchema }

/** A parsed schema. `text` is the stored form, which is the same for inputs that differ only in formatting. */
export type ReadSchema = TypedSchema & {
  readonly text: string
  /** Equal for equivalent schemas, even if one references types that the other inlines. */
  canonicalForm(): string
  /** The text with all references inlined. Only Avro supports this. */
  resolved(): string
}

export interface ReadingOptions {
  /** Normalizes the stored text, so that it does not depend on the order of attributes, or on how numbers and names are written. */
  readonly isNormalized?: boolean
  /** Applies the stricter rules for new schemas. Registered schemas may predate some of them. */
  readonly isNew?: boolean
}

/** Throws an Error that explains what is wrong with the schema. */
export function readSchema(
  type: SchemaType,
  text: string,
  references: readonly ReferencedSchema[],
  options: ReadingOptions = {},
): ReadSchema {
  switch (type) {
    case 'AVRO':
      return readAvro(text, references, options)
    case 'JSON':
      return readJson(text, references, options)
    case 'PROTOBUF':
      return readProtobuf(text, references, options)
  }
}

function readJson(inputText: string, references: readonly ReferencedSchema[], options: ReadingOptions): ReadSchema {
  const referencedSchemas = references.map(({ name, schema }) => ({ name, json: JSON.parse(schema) as unknown }))
  const schema = readJsonSchema(JSON.parse(inputText), referencedSchemas, options.isNew)
  // Normalizing sorts the members of each object, and writes numbers as Java's BigDecimal does.
  const sortsMembers = true
  const text =
    options.isNormalized === true ? writeJson(parseJson(inputText, formatAsDecimal), sortsMembers) : formatStoredJson(inputText)
  return { type: 'JSON', schema, text, canonicalForm: () => text, resolved: () => text }
}

function readAvro(
  inputText: string,
  references: readonly ReferencedSchema[],
  { isNormalized, isNew }: ReadingOptions,
): ReadSchema {
  // Reading a schema adds its named types to this map, so the references are read first.
  const names: AvroNames = new Map()
  for (const { schema } of references) readAvroSchema(parseJson(stripComments(schema)), names)
  const referencedNames = [...names.keys()]
  const schema = readAvroSchema(parseJson(stripComments(inputText)), names, isNew)
  return {
    type: 'AVRO',
    schema,
    text: formatAvroSchema(schema, referencedNames, isNormalized),
    canonicalForm: () => formatAvroCanonicalForm(schema),
    resolved: () => formatAvroSchema(schema),
  }
}

/** The canonical form is always normalized, and has all referenced types inlined. */
function formatAvroCanonicalForm(schema: AvroType): string {
  const namesLeftAsReferences: string[] = []
  const isNormalized = true
  return formatAvroSchema(schema, namesLeftAsReferences, isNormalized)
}

/**
 * A map can be written as a `map<…>` field, or as a repeated field with a nested entry message. Folding turns the second form into the
 * first. The form matters, because a record refers to its message type by position, and an entry message takes up a position.
 * - A Java serializer that requests normalization does not count entry messages, so they are folded.
 * - A client that sends a compiled descriptor does count them, so they stay.
 */
const shouldFoldMapEntries = (inputText: string, { isNormalized }: ReadingOptions): boolean =>
  isNormalized === true && !isCompiledProto(inputText)

function readProtobuf(inputText: string, references: readonly ReferencedSchema[], options: ReadingOptions): ReadSchema {
  // The input is either the text of a .proto file, or a compiled descriptor in Base64, which is first turned back into text.
  const schema = readProtoSchema(decompileProto(inputText), references)
  const { document } = schema
  if (options.isNew === true) checkDocument(document)
  const documentToStore = shouldFoldMapEntries(inputText, options) ? foldAllMapEntries(document) : document
  const text = formatDocument(
    options.isNormalized === true ? normalizeDocument(documentToStore, createTypeResolver(schema)) : documentToStore,
  )
  return { type: 'PROTOBUF', schema, text, canonicalForm: () => text, resolved: () => text }
}

/** Returns a valid descriptor as the .proto file that it was compiled from, with `map<…>` fields. Undefined for any other schema. */
export const restoreProtoSource = (type: SchemaType, text: string): string | undefined =>
  type === 'PROTOBUF' && isCompiledProto(text)
    ? formatDocument(foldAllMapEntries(parseDocument(decompileProto(text))))
    : undefined

/**
 * Lists why `reader` cannot read data written with `writer`. Throws an Error if that cannot be determined. `isLenient` applies the
 * compatibility policy LENIENT, which only affects JSON schemas.
 */
export function findReadProblems(reader: ReadSchema, writer: ReadSchema, isLenient = false): readonly Problem[] {
  if (reader.type === 'AVRO' && writer.type === 'AVRO') return findAvroProblems(reader.schema, writer.schema)
  if (reader.type === 'JSON' && writer.type === 'JSON') return findJsonProblems(reader.schema, writer.schema, isLenient)
  if (reader.type === 'PROTOBUF' && writer.type === 'PROTOBUF') return findProtoProblems(reader.schema, writer.schema)
  return [{ rule: 'SCHEMA_TYPE_CHANGED', path: '/', text: `the schema was of the type ${writer.type}, now it is ${reader.type}` }]
}
