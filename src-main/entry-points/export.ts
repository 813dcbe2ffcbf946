// The entry point of `brokerbench export --for kafka DIR`. It writes the local cluster as log directories, property files and a Docker
// Compose file, so that Apache Kafka can run it.
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { lockFile } from '../../broker-core/kafka/env/node/disk/disk-lock.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { printError, messageOf, stopSignals } from '../base/process/process-end.ts'
import { clusterRunningIn } from '../cli/connection/running-cluster.ts'
import { snapshotFolder } from '../local-cluster/snapshots/snapshot-check.ts'
import { checkTargetFolder, writeExport } from '../local-cluster/to-kafka/write-export.ts'
import { exportInstructions } from '../local-cluster/to-kafka/export-texts.ts'
import { readSourceCluster } from '../local-cluster/to-kafka/source-cluster.ts'
import { idLedgerPath } from '../settings/directories.ts'
import { readRetiredSchemas } from '../transfer/retired-schemas.ts'
import { clusterFolder } from '../cli/connection/default-folder.ts'
import { UsageFailure } from '../cli/shell/failure.ts'
import { parseExportOptions } from '../cli/own/program-options.ts'

const interruption = new AbortController()
for (const name of stopSignals) process.on(name, () => interruption.abort(new Error('it was interrupted')))

try {
  const options = parseExportOptions(process.argv.slice(2))
  const dataDirectory = resolve(options.dataDirectory ?? clusterFolder({ environment: name => process.env[name] }))
  const to = resolve(options.folder)
  const hasCluster = ['cluster.json', 'broker-1'].some(name => existsSync(join(dataDirectory, name)))
  if (!hasCluster) throw new Error(`there is no cluster in ${dataDirectory}: name its directory with --data`)
  await checkTargetFolder(to, dataDirectory)
  const plan = await withStableFiles(dataDirectory, from => {
    const job = { ...options, source: readSourceCluster(dataDirectory), from, to, signal: interruption.signal }
    const env = nodeEnv({ logger: { write: () => undefined } })
    const readRetired = () => readRetiredSchemas(from, job.signal)
    return writeExport({ ...job, readRetiredSchemas: existsSync(idLedgerPath(dataDirectory)) ? readRetired : undefined }, env)
  })
  const headline = `Exported the cluster to ${to}. Stop Brokerbench if it uses the same ports, and run there: docker compose up -d`
  process.stdout.write(`${[headline, ...exportInstructions(plan)].join('\n')}\n`)
} catch (error) {
  printError(messageOf(error))
  process.exitCode = error instanceof UsageFailure ? 2 : 1
}

/**
 * Calls `use` with a folder in which the brokers' files do not change until it is done. That is the data directory itself if it can be
 * locked. Otherwise the cluster is running, and a temporary snapshot of it is used.
 */
async function withStableFiles<T>(dataDirectory: string, use: (folder: string) => Promise<T>): Promise<T> {
  const lock = lockFile(join(dataDirectory, '.lock'))
  if (lock === undefined) return await withSnapshot(dataDirectory, use)
  try {
    return await use(dataDirectory)
  } finally {
    lock.release()
  }
}

async function withSnapshot<T>(dataDirectory: string, use: (folder: string) => Promise<T>): Promise<T> {
  // Connects to the running app. The text is for the error if something else holds the lock.
  const cluster = clusterRunningIn(dataDirectory, 'another program is using the directory, so try again in a moment')
  const snapshot = `For an export ${new Date().toISOString()}`
  // These calls get a signal that never aborts, because an interruption would otherwise leave the snapshot behind.
  const changeSnapshot = (action: 'save' | 'remove') =>
    cluster.call(`snapshots.${action}`, { name: snapshot }, { signal: new AbortController().signal })
  await changeSnapshot('save').catch((error: unknown) => {
    throw new Error(`a running cluster is exported from a snapshot, which has failed: ${messageOf(error)}`, { cause: error })
  })
  try {
    return await use(snapshotFolder(dataDirectory, snapshot))
  } finally {
    await changeSnapshot('remove').catch(() =>
      printError(`the snapshot “${snapshot}” is no longer needed, but could not be removed`),
    )
  }
}
