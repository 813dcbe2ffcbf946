import type { Handlers } from '../../base/calls/handlers.ts'
import { convertTypedRecord, tryConvertTypedRecord } from '../../records/produce/input-notation.ts'
import { createProduceRuns } from '../../records/produce/produce-many.ts'
import { produceOne } from '../../records/produce/produce-one.ts'
import { checkRequest } from '../../records/produce/write-check/check-request.ts'
import { planWrite } from '../../records/produce/write-check/plan-write.ts'
import { WriteCheck } from '../../records/produce/write-check/write-check.ts'
import type { OpenSource } from './sources.ts'
import { scanClientId, type WorkerContext } from './worker-context.ts'
import { describeWriteSide } from './write-checks.ts'

const chooseConverter = ({ isConfirmed }: { readonly isConfirmed?: boolean | undefined }): typeof convertTypedRecord =>
  isConfirmed === true ? tryConvertTypedRecord : convertTypedRecord

/** Handlers that produce typed and generated records. The caller checks whether writing is allowed, and passes absolute paths. */
export function produceWorkerCalls(context: WorkerContext): Partial<Handlers> {
  const { sources } = context
  // Paths are already absolute, so `pathOf` has nothing to resolve.
  const produceRuns = createProduceRuns({ nowMs: Date.now, pathOf: path => path })
  const openWriteCheck = ({ connection, topic }: { readonly connection: string; readonly topic: string }, cluster: OpenSource) =>
    WriteCheck.open({ ...describeWriteSide(context, connection, cluster), topic })
  return {
    async 'records.produce'(request, { signal }) {
      const cluster = await sources.open(request.connection)
      const check = await openWriteCheck(request, cluster)
      return await produceOne(cluster.client, await chooseConverter(request)(check, request), { nowMs: Date.now, signal, check })
    },
    async 'records.checkWrite'(request) {
      const check = await openWriteCheck(request, await sources.open(request.connection))
      return await checkRequest(check, await tryConvertTypedRecord(check, request), Date.now())
    },
    async 'records.planWrite'(request) {
      const check = await openWriteCheck(request, await sources.open(request.connection))
      return await planWrite(check, await convertTypedRecord(check, request), Date.now())
    },
    'records.produceMany': (request, { signal }) =>
      sources.run(request.connection, scanClientId, async function* (cluster) {
        const check = await openWriteCheck(request, cluster)
        yield* produceRuns.start(cluster.client, await chooseConverter(request)(check, request), signal, check)
      }),
    // Stops a `records.produceMany` run, or ends its open transaction.
    async 'records.endProduce'(request) {
      produceRuns.end(request)
      return await Promise.resolve(null)
    },
  }
}
