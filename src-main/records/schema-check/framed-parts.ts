import { readFraming, type Framing } from '../../formats/decoders/schemas/framings.ts'
import { idIn } from '../../formats/decoders/schemas/schema-keys.ts'
import type { MergedRecord } from '../reading/merge.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import type { RegistryClient } from '../../connections/registry/client.ts'
import { versionsResponse, contextPrefix } from '../../connections/registry/schema-reader.ts'
import { registryConcurrencyMax } from '../../connections/registry/subjects.ts'
import { fetchWholeList } from '../../connections/registry/paged-list.ts'

/** Recent records rarely use more schemas than this. The limit is for values that only look framed, since each id costs a request. */
const idsMax = 200

/** Maps schema ids to versions of a subject. Ids that the registry does not know are left out. */
export async function findVersionsByIds(
  client: RegistryClient,
  subject: string,
  ids: ReadonlySet<number>,
  signal: AbortSignal,
): Promise<ReadonlyMap<number, number>> {
  const found = new Map<number, number>()
  const context = contextPrefix(subject)
  await mapConcurrently([...ids].slice(0, idsMax), registryConcurrencyMax, async id => {
    const query = `?deleted=true${context === '' ? '' : `&subject=${encodeURIComponent(context)}`}`
    const registered = await fetchWholeList(client, `/schemas/ids/${id}/versions${query}`, versionsResponse, signal).catch(
      () => [],
    )
    const version = registered.find(it => it.subject === subject)?.version
    if (version !== undefined) found.set(id, version)
  })
  return found
}

export interface RecordPartToCheck {
  readonly taken: MergedRecord
  readonly part: 'key' | 'value'
  readonly framing: Framing
  readonly bytes: Uint8Array
}

/** The keys and values that name a schema, in the order of the records. */
export function findFramedParts(
  taken: readonly MergedRecord[],
  {
    topic,
    parts,
    hasGlobalIds,
  }: { readonly topic: string; readonly parts: readonly ('key' | 'value')[]; readonly hasGlobalIds: boolean },
): readonly RecordPartToCheck[] {
  return taken.flatMap(one =>
    parts.flatMap(part => {
      const bytes = one.record[part]
      if (bytes === null) return []
      const framing = readFraming(part, bytes, one.record.headers, topic, hasGlobalIds)
      return framing === undefined ? [] : [{ taken: one, part, framing, bytes }]
    }),
  )
}

/** Returns the schema id. Undefined for a GUID and for Apicurio's global ids. */
export const schemaIdOf = ({ schema }: Framing): number | undefined => idIn(schema)
