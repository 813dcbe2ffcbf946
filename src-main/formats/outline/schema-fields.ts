// Presents a registry schema to the user in two ways: as pretty-printed text, and as a tree of its fields (`SchemaField`), each with its
// position in the text.
import type { SchemaField, SchemaType } from '../../contract/views/registry.ts'
import { parseJsonTree } from '../json/json-tree.ts'
import { outlineAvroSchema } from './avro-outline.ts'
import { jsonSchemaFields } from './json-schema-fields.ts'
import { layOutSchemaJson } from './json-layout.ts'
import { outlineProtoFile } from './proto-outline.ts'

/** Formats a schema of any type. Protobuf is not JSON, so it stays as it is. */
export const formatSchema = (type: SchemaType, schema: string): string =>
  type === 'PROTOBUF' ? schema : formatSchemaJson(schema)

/** Formats a schema for reading, because registries store JSON without spaces. Text that is not JSON is returned as it is. */
export function formatSchemaJson(schema: string): string {
  const tree = parseJsonTree(schema)
  return tree === undefined ? schema : layOutSchemaJson(tree, schema)
}

/** The fields of a schema as a tree. Empty if the text cannot be parsed. */
export function schemaFields(type: SchemaType, schema: string): readonly SchemaField[] {
  if (type === 'PROTOBUF') return outlineProtoFile(schema)
  const tree = parseJsonTree(schema)
  if (tree === undefined) return []
  return [type === 'AVRO' ? outlineAvroSchema(tree, schema) : jsonSchemaFields(tree, schema)]
}

/** Indexes the fields at all nesting levels by path. */
export function fieldsByPath(type: SchemaType, schema: string): ReadonlyMap<string, SchemaField> {
  const all = new Map<string, SchemaField>()
  const add = (field: SchemaField): void => {
    if (!all.has(field.path)) all.set(field.path, field)
    field.fields.forEach(add)
  }
  schemaFields(type, schema).forEach(add)
  return all
}
