// Finds the schemas that a topic's records use. A key or value (a "part") is framed if it names its schema, with a schema id in its first
// bytes or in a header.
import { readFraming, type Framing } from '../../formats/decoders/schemas/framings.ts'
import { idIn } from '../../formats/decoders/schemas/schema-keys.ts'
import type { MergedRecord } from '../reading/merge.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import type { RegistryClient } from '../../connections/registry/client.ts'
import { versionsResponse, contextPrefix } from '../../connections/registry/schema-reader.ts'
import { registryConcurrencyMax } from '../../connections/registry/subjects.ts'
import { fetchWholeList } from '../../connections/registry/paged-list.ts'

/** Each id costs a request. Real records rarely use this many schemas, but binary values can look like countless ids by chance. */
const idsMax = 200

/** Maps schema ids to versions of a subject. Ids that the registry does not know are left out. */
export async function findVersionsByIds(
  client: RegistryClient,
  subject: string,
  ids: ReadonlySet<number>,
  signal: AbortSignal,
): Promise<ReadonlyMap<number, number>> {
  const versionsById = new Map<number, number>()
  // A subject such as `:.shop:orders-value` is in the schema context `:.shop:`, which has ids of its own.
  const context = contextPrefix(subject)
  await mapConcurrently([...ids].slice(0, idsMax), registryConcurrencyMax, async id => {
    const query = `?deleted=true${context === '' ? '' : `&subject=${encodeURIComponent(context)}`}`
    const registered = await fetchWholeList(client, `/schemas/ids/${id}/versions${query}`, versionsResponse, signal).catch(
      () => [],
    )
    const version = registered.find(it => it.subject === subject)?.version
    if (version !== undefined) versionsById.set(id, version)
  })
  return versionsById
}

export interface RecordPartToCheck {
  /** The record that the part belongs to. */
  readonly taken: MergedRecord
  readonly part: 'key' | 'value'
  readonly framing: Framing
  readonly bytes: Uint8Array
}

/** Returns the framed keys and values, in the order of the records. `hasGlobalIds` is true if the ids are Apicurio's global ids. */
export function findFramedParts(
  records: readonly MergedRecord[],
  {
    topic,
    parts,
    hasGlobalIds,
  }: { readonly topic: string; readonly parts: readonly ('key' | 'value')[]; readonly hasGlobalIds: boolean },
): readonly RecordPartToCheck[] {
  return records.flatMap(mergedRecord =>
    parts.flatMap(part => {
      const bytes = mergedRecord.record[part]
      if (bytes === null) return []
      const framing = readFraming(part, bytes, mergedRecord.record.headers, topic, hasGlobalIds)
      return framing === undefined ? [] : [{ taken: mergedRecord, part, framing, bytes }]
    }),
  )
}

/** Returns the schema id. Undefined for a GUID and for Apicurio's global ids. */
export const schemaIdOf = ({ schema }: Framing): number | undefined => idIn(schema)
