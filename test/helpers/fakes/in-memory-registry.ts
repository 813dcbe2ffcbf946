import { targetOf } from '../../../src-main/schema-registry/http/request.ts'
import type { Routes } from '../../../src-main/schema-registry/http/router.ts'
import { createService } from '../../../src-main/schema-registry/http/registry-routes.ts'
import type { RegistryError } from '../../../src-main/schema-registry/registry-error.ts'
import type { IdLedger } from '../../../src-main/schema-registry/storage/id-ledger.ts'
import { parseRegistryRecord, recordOf, type RegistryRecord } from '../../../src-main/schema-registry/storage/records.ts'
import { RegistryState, type RegistryView } from '../../../src-main/schema-registry/storage/registry-state.ts'
import type { RegistryDecision } from '../../../src-main/schema-registry/storage/schema-writer.ts'

/** A registry whose topic is an array. Every change goes through a record in it, as between two real registries. */
export function createInMemoryRegistry(records: RegistryRecord[] = [], ledger?: IdLedger) {
  const state = new RegistryState(ledger)
  const apply = (record: RegistryRecord) => {
    const change = parseRegistryRecord(record)
    if (change !== undefined) state.apply(change)
    if (change?.kind === 'version') ledger?.remember([change.version], state)
  }
  records.forEach(apply)
  const log = { upToDate: async <T>(ask: () => T): Promise<Awaited<T>> => await ask() }
  const writer = {
    async write<T>(_request: object, decide: (state: RegistryView) => RegistryDecision<T>) {
      const { changes, result } = decide(state)
      for (const change of changes) {
        const record = recordOf(change)
        records.push(record)
        apply(record)
      }
      return result
    },
  }
  const served = createService({ state, log, writer }, 'cluster')
  const { router } = served
  /** Returns the response, or the error's code. */
  const ask = async (route: string, body: object = {}): Promise<unknown> => {
    const [method = '', url = ''] = route.split(' ')
    const { pathname, query } = targetOf(url)
    try {
      const { handler, path, context } = router.find(method, pathname)
      const request: Parameters<Routes[string]>[0] = { method, path, query, body: body as Record<string, unknown>, context }
      return await handler(request)
    } catch (error) {
      return (error as RegistryError).code ?? error
    }
  }
  return { ask, records, serving: served, writer }
}
