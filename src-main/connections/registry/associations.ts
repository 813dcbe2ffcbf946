// An association tells serializers which subject a topic's keys or values use, instead of `TOPIC-key` or `TOPIC-value`.
import { z } from 'zod'
import type { RegistryClient } from './client.ts'
import { parseResponse } from './schema-reader.ts'

const associationsResponse = z.array(z.object({ subject: z.string(), resourceNamespace: z.string().nullish() }))
type Association = z.output<typeof associationsResponse>[number]

/** Lists the associations of all topics with this name, in any cluster. Never rejects, because most registries lack this API. */
export async function fetchAssociations(
  client: RegistryClient,
  { topic, part }: { readonly topic: string; readonly part: 'key' | 'value' },
  signal: AbortSignal,
): Promise<readonly Association[]> {
  const path = `/associations/resources/-/${encodeURIComponent(topic)}?resourceType=topic&associationType=${part}`
  try {
    return parseResponse(await client.request(path, { signal }), associationsResponse)
  } catch {
    return []
  }
}

/** A serializer that is not told its cluster's id follows the only association of the topic's name, whichever cluster that has. */
export function chooseAssociatedSubject(
  associations: readonly Association[],
  getClusterId: () => string | null,
): string | undefined {
  if (associations.length <= 1) return associations[0]?.subject
  return associations.find(it => it.resourceNamespace === getClusterId())?.subject
}
