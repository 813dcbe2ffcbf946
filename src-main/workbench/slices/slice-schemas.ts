import type { SlicedSchema } from '../../contract/slice-contents.ts'
import { isApicurio } from '../registry/address.ts'
import { registryClient } from '../registry/client.ts'
import { schemasById, type FetchedSchemas } from '../registry/schemas-by-id.ts'
import { addNamedSchemas, NamedSchemas } from './named-schemas.ts'
import { recordsIn } from './partition-slice.ts'
import type { Slicing } from './slice-source.ts'
import { storedRegistry } from './stored-schemas.ts'

export interface SchemaGatherer {
  /** Notes which schemas the records name. */
  see(topic: string, batches: readonly Uint8Array[]): void
  /** What cannot be fetched becomes a note. */
  fetch(): Promise<SlicedSchema[]>
}

/** Schemas come from the registry, or else from `_schemas` in the directory. With `takesAll`, a directory gives all that it has. */
export async function schemaGatherer(slicing: Slicing, takesAll: boolean): Promise<SchemaGatherer> {
  const { registry, client, signal } = slicing
  const stored = registry === null ? await storedRegistry(slicing) : undefined
  if (stored !== undefined && takesAll) return { see: () => undefined, fetch: () => Promise.resolve(stored.all()) }
  const hasRegistry = registry !== null || stored !== undefined
  const hasGlobalIds = registry !== null && isApicurio(registry)
  const named = new Map<string, readonly [NamedSchemas, NamedSchemas]>()
  return {
    see(topic, batches) {
      // Without a registry, one batch of each topic is opened, to tell that schemas may be missing.
      if (!hasRegistry && named.has(topic)) return
      for (const batch of batches.filter(it => recordsIn(it) > 0).slice(0, hasRegistry ? undefined : 1)) {
        const parts = named.get(topic) ?? [
          new NamedSchemas(topic, 'key', hasGlobalIds),
          new NamedSchemas(topic, 'value', hasGlobalIds),
        ]
        named.set(topic, parts)
        addNamedSchemas(batch, parts, client.env.compression)
      }
    },
    async fetch() {
      const parts = [...named.values()].flat()
      const keys = parts.flatMap(part => part.all().map(([key]) => key))
      const fetched = registry === null ? stored?.named(keys) : await schemasById(registryClient(registry), keys, signal)
      if (fetched === undefined) noteNoRegistry(slicing, named)
      else for (const part of parts) noteProblems(slicing, part, fetched.problems)
      return [...(fetched?.schemas ?? [])]
    },
  }
}

function noteNoRegistry({ note }: Slicing, named: ReadonlyMap<string, readonly [NamedSchemas, NamedSchemas]>): void {
  for (const [topic, [, values]] of named)
    if (values.all().length > 0)
      note(`The values of ${topic} seem to name schemas, but no registry was given to fetch them from.`)
}

function noteProblems({ note }: Slicing, part: NamedSchemas, problems: FetchedSchemas['problems']): void {
  const names = new Map(part.all())
  const own = problems.filter(({ key }) => names.has(key))
  const listed = (some: typeof own) => {
    const first = some.slice(0, 3).map(({ key }) => names.get(key))
    return `${first.join(', ')}${some.length > first.length ? ` and ${some.length - first.length} more` : ''}`
  }
  const [missing, failed] = [own.filter(it => it.isMissing), own.filter(it => !it.isMissing)]
  if (missing.length > 0) note(`The registry does not have what records seem to name for ${part.subject}: ${listed(missing)}.`)
  if (failed.length > 0) note(`The slice lacks ${listed(failed)} of ${part.subject}. The registry failed: ${failed[0]?.problem}.`)
  if (part.isFull) note(`Records seem to name thousands of schemas for ${part.subject}, and only the first were looked for.`)
}
