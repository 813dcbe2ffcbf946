// The calls about schemas that run in a worker process. The `records.…` calls find a topic's schemas, or generate example records.
// The `registry.…` calls parse and edit the text of a schema, or check it against a topic's records.
import type { Handlers } from '../../base/calls/handlers.ts'
import { badInput } from '../../base/failures.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { SchemaOutline, SchemaType } from '../../contract/views/registry.ts'
import { withOptionalField } from '../../formats/outline/edit-schema.ts'
import { formatSchema, schemaFields } from '../../formats/outline/schema-fields.ts'
import { loadRequestEncoders } from '../../records/produce/part-encoders.ts'
import { previewGenerated } from '../../records/produce/samples/generated-parts.ts'
import { createSubjectSample } from '../../records/produce/samples/schema-sample.ts'
import { sampleNewestRecords } from '../../records/reading/newest-records.ts'
import { registryClient, orFailure } from '../../connections/registry/client.ts'
import { inferSchemas } from '../../connections/registry/inferred/infer-schemas.ts'
import { decodeTexts, usualTypes } from '../../connections/registry/inferred/usual-types.ts'
import { registrySchemas } from '../../connections/registry/registry-schemas.ts'
import { schemaVersion } from '../../connections/registry/subjects.ts'
import { topicSchemas } from '../../connections/registry/topic-schemas.ts'
import type { CheckSources } from '../../records/schema-check/check-records.ts'
import { autoDecoders, createRequestDecoding, openSource, type SourceRequest, type WorkerContext } from './worker-context.ts'

/** Enough records to see which schema producers are currently using. */
const topicSchemasSampleSize = 20

/** An outline is the text of a schema together with the list of its fields. */
const toOutline = (type: SchemaType, text: string): SchemaOutline => ({ text, fields: schemaFields(type, text) })

/** These handlers must not write, because the main process retries them if the worker crashes. */
export function schemaCalls(context: WorkerContext): Partial<Handlers> {
  const { sources: connections } = context
  const requireRegistry = (connection: string) => {
    const { registry } = connections.get(connection)
    if (registry === null)
      throw badInput('the connection has no schema registry', 'Add one in the connection settings.', 'REGISTRY_REQUIRED')
    return registry
  }
  /** Opens what is needed to check a topic's records against the registry's schemas. */
  const openCheckSources = async (request: SourceRequest): Promise<CheckSources> => {
    const { client, schemas: schemaSources } = await openSource(connections, request)
    const registry = requireRegistry(request.connection)
    return { client, schemas: schemaSources.schemas ?? registrySchemas(registry), registry: registryClient(registry) }
  }
  /** Returns the decoded keys or values (`part`) of a topic's newest records. */
  const readNewestTexts = async (request: ParsedOf<'records.inferSchemas'> & SourceRequest, signal: AbortSignal) => {
    const { topic, part, records: count } = request
    const { client, schemas } = await openSource(connections, request)
    const newestRecords = await sampleNewestRecords(client, topic, { count, signal })
    return await decodeTexts(newestRecords, part, createRequestDecoding(context, autoDecoders(topic), schemas))
  }
  return {
    // Finds the subjects that a topic uses, by the topic's name or by its newest records.
    async 'records.topicSchemas'({ connection, topic }, { signal }) {
      const { registry } = connections.get(connection)
      if (registry === null) return null
      const { client, schemas } = await openSource(connections, { connection, inBackground: true })
      const readNewestRecords = () => sampleNewestRecords(client, topic, { count: topicSchemasSampleSize, signal })
      return await topicSchemas(registry, topic, {
        decoding: createRequestDecoding(context, autoDecoders(topic), schemas),
        newest: readNewestRecords,
      })
    },
    'records.inferSchemas': async (request, { signal }) =>
      inferSchemas(await readNewestTexts(request, signal), request.topic) ?? null,
    // Finds the fields that have the same type in all of the newest records.
    'records.usualTypes': async (request, { signal }) =>
      usualTypes(await readNewestTexts({ ...request, inBackground: true }, signal)),
    // Generates an example value for a subject's latest schema.
    'records.sample': async request => await createSubjectSample(requireRegistry(request.connection), request, Date.now()),
    async 'records.previewGenerated'({ connection, topic, count, ...part }) {
      const { name: keyOrValue, typed: userInput } = part
      // Encoders are loaded for a whole produce request, so this builds one that has only the previewed key or value.
      const produceRequest = { topic, key: null, value: null, headers: [], [keyOrValue]: userInput }
      const encoders = await loadRequestEncoders(produceRequest, { local: undefined, registry: requireRegistry(connection) })
      return previewGenerated(part, encoders, count, Date.now())
    },
    // Checks whether a topic's newest records can be read with a schema. The code for this is loaded on first use.
    async 'registry.fit'(request, { signal }) {
      const { checkRecords } = await import('../../records/schema-check/check-records.ts')
      const { schemas } = await connections.open(request.connection)
      const decoding = createRequestDecoding(context, autoDecoders(request.topic), schemas)
      return await checkRecords({ ...(await openCheckSources(request)), decoding }, request, signal)
    },
    async 'registry.outlines'({ connection, subject, versions }, { signal }) {
      const client = registryClient(requireRegistry(connection))
      const readVersion = (version: number) =>
        orFailure(`read ${subject}`, () => schemaVersion(client, { subject, version }, signal))
      const schemaVersions = await Promise.all(versions.map(readVersion))
      return schemaVersions.map(it => ({ ...it, ...toOutline(it.type, formatSchema(it.type, it.schema)) }))
    },
    'registry.outline': async ({ type, schema, isFormatted: shouldFormat }) =>
      toOutline(type, shouldFormat ? formatSchema(type, schema) : schema),
    async 'registry.addField'({ type, schema, field }) {
      try {
        return withOptionalField(type, schema, field)
      } catch (error) {
        throw badInput(`cannot add ${field.name}: ${(error as Error).message}`, 'Edit the schema as text.')
      }
    },
    // Finds the topics whose recent records use a subject's schemas.
    async 'registry.uses'(request, { signal }) {
      const { findSchemaUses } = await import('../../records/schema-check/schema-uses.ts')
      return await findSchemaUses(await openCheckSources(request), request, signal)
    },
  }
}
