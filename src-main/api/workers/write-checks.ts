import type { WriteTarget } from '../../records/produce/write-check/topic-usage.ts'
import type { OpenSource } from './sources.ts'
import { chooseBackgroundClient, createRequestDecoding, type WorkerContext } from './worker-context.ts'

/**
 * Before records are produced or copied, a check compares them with the format and the schemas that the topic already uses. This collects
 * what the check needs from the target connection: its clients, its registry, and a way to decode existing records. `source` holds the
 * client and the schemas that this worker process has opened for that connection.
 */
export function describeWriteSide(context: WorkerContext, connection: string, source: OpenSource): Omit<WriteTarget, 'topic'> {
  return {
    client: source.client,
    // Samples existing records, with a download limit if the cluster is remote.
    backgroundClient: chooseBackgroundClient(context.sources, connection, source.client),
    registry: context.sources.get(connection).registry,
    schemas: source.schemas,
    createDecoding: ({ topic, key, value, ...schemas }) =>
      createRequestDecoding(context, { topic, keyDecoder: key, valueDecoder: value }, schemas),
  }
}
