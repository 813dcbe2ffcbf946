// A slice is an exported part of a cluster: records with their original offsets, and the schemas that they use. This file looks up those
// schemas without a registry.
import type { SlicedSchema } from '../../contract/slice-contents.ts'
import { type Framing, isApicurioHeader } from '../../formats/decoders/schemas/framings.ts'
import type { SourceSchema } from '../../formats/decoders/schemas/schema-ids.ts'
import { idIn } from '../../formats/decoders/schemas/schema-keys.ts'
import { resolveReferences } from '../../formats/decoders/schemas/schema-references.ts'
import type { RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'

/** Resolves the references of a schema among `schemas`. Rejects if one is missing. */
export async function buildSchema(schema: SlicedSchema, schemas: readonly SlicedSchema[]): Promise<RegisteredSchema> {
  const references = await resolveReferences(schema.references, async (subject, version) => {
    const found = schemas.find(it =>
      it.versions.some(registered => registered.subject === subject && registered.version === version),
    )
    if (found === undefined) throw new Error('it is not there')
    return await Promise.resolve(found)
  })
  return { type: schema.type, schema: schema.schema, references }
}

/** A framing is the prefix or header with which a serializer names a record's schema. */
export type SchemaLookUp = (framing: Framing) => SourceSchema | undefined

/** Returns a function that looks up the schemas of a slice by Confluent schema id. */
export async function indexSchemas(schemas: readonly SlicedSchema[]): Promise<SchemaLookUp> {
  const byId = new Map<number | undefined, SourceSchema>()
  for (const schema of schemas) {
    // A schema whose references are missing is still listed, but without its resolved form (`built`).
    const built = await buildSchema(schema, schemas).catch(() => undefined)
    byId.set(schema.id, { id: schema.id, subjects: schema.versions.map(it => it.subject), built })
  }
  // Apicurio's headers have ids of their own, which must not be mistaken for Confluent's.
  return framing => (isApicurioHeader(framing) ? undefined : byId.get(idIn(framing.schema)))
}
