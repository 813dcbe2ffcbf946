// Runs the work of the `import` command, either in the running app or in this process.
import { setMaxListeners } from 'node:events'
import { cancelled, refused } from '../../../base/failures.ts'
import type { ImportPreview, TransferProgress } from '../../../contract/views/transfer.ts'
import { WriteCheck } from '../../../records/produce/write-check/write-check.ts'
import { importRecords } from '../../../transfer/import/import.ts'
import { type PreviewJob, previewImport } from '../../../transfer/import/preview.ts'
import { announceDefaultTarget, CommandCluster } from '../../connection/command-cluster.ts'
import { NotRunningFailure } from '../../connection/control-client.ts'
import { openCluster } from '../../connection/open-cluster.ts'
import { type AppCalls, connectToApp } from '../../connection/running-cluster.ts'
import { CommandFailure } from '../../shell/failure.ts'
import type { FileImportRequest, ImportCommandContext } from './import-options.ts'

export type ImportRunnerRequest = FileImportRequest & PreviewJob['request']

export interface ImportRunner {
  readonly hasRegistry: boolean
  preview(): Promise<ImportPreview>
  import(onProgress: (progress: TransferProgress) => void): Promise<void>
}

export async function openImportRunner(context: ImportCommandContext, request: ImportRunnerRequest): Promise<ImportRunner> {
  const { signal } = context.io
  const { topic, path, timeZone } = request
  const cluster = await CommandCluster.find(context)
  const { secretsHolder, registry: registrySource } = cluster.resolved
  if (secretsHolder !== undefined)
    return { hasRegistry: registrySource !== null, ...createCallsToApp(connectToApp(secretsHolder), request, signal) }
  const { client, registry, decoders } = await openCluster(cluster, [topic])
  announceDefaultTarget(context)
  if (client.cluster().topics.get(topic)?.error === 'UNKNOWN_TOPIC_OR_PARTITION')
    throw new CommandFailure(`topic ${topic} does not exist: create it with brokerbench topics --create`)
  const decoding = decoders.decoding({ topic, client })
  const check = await WriteCheck.open({ client, topic, registry, schemas: decoders.schemas })
  // Each request to a broker adds a listener, which Node would report as a leak.
  setMaxListeners(0, signal)
  const job = { client, registry, request, path, timeZone, decoding, check, signal }
  return { hasRegistry: registry !== null, preview: () => previewImport(job), import: emit => importRecords({ ...job, emit }) }
}

function createCallsToApp(app: AppCalls, request: ImportRunnerRequest, signal: AbortSignal): Omit<ImportRunner, 'hasRegistry'> {
  const input = { ...request, connection: app.connection }
  return {
    preview: () =>
      app.call('transfer.preview', input, { signal }).catch((error: unknown) => {
        throw signal.aborted ? cancelled(signal) : error
      }),
    async import(onItem) {
      await app.run('transfer.import', input, { signal, onItem }).catch((error: unknown) => {
        if (!(error instanceof NotRunningFailure)) throw error
        throw refused(
          'the app stopped before the import was complete',
          'Some records may already have been written: check the topic.',
        )
      })
    },
  }
}
