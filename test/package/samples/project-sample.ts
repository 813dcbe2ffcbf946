// A project's folder with its data directory: the seed ledger, what its file has declared, a retired schema id, changes that can be
// undone, and the watches that were running.
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connectWorkbench, type WorkbenchCalls } from '../../helpers/app/workbench-call.ts'
import { runCommand, startServer, type Installation, type Served } from '../../helpers/releases/programs.ts'
import { readTopic } from '../read-topic.ts'

const fields = [
  { name: 'id', type: 'string' },
  { name: 'parcels', type: 'int' },
]
/** These leave the file after the first run. The next run removes them only if it can read `declared.json`. */
const droppedSettings = { config: ', configs: {segment.ms: 3600000}', compatibility: ', compatibility: FULL' }
const files = {
  'brokerbench.yaml': `format: 5
cluster: {properties: {offsets.topic.num.partitions: 1, log.retention.ms: -1}}
topics:
  - payments
  - {name: shipments, partitions: 2${droppedSettings.config}}
schemas:
  - {subject: shipments-value, file: shipment.avsc${droppedSettings.compatibility}}
seeds:
  - topic: payments
    records:
      - {key: A-1, value: {amount: 12}, headers: [{name: trace, value: a1}]}
      - {value: twice}
      - {value: twice}
      - {key: A-1, tombstone: true}
  - {topic: payments, file: payments.txt, keySeparator: ":"}
  - {topic: shipments, file: shipments.csv, keyField: id}
  - {topic: shipments, file: shipments.json, keyField: id}
  - {topic: shipments, generate: 3, keyField: id}
`,
  'shipment.avsc': JSON.stringify({ type: 'record', name: 'Shipment', fields }),
  'payments.txt': 'A-2:zwei Äpfel\n',
  'shipments.csv': 'id,parcels\nS-1,2\nS-2,1\n',
  'shipments.json': '[{"id": "S-3", "parcels": 4}]',
}
const connection = 'local'
const watchConditions = [
  { kind: 'problem' },
  { kind: 'lag', group: 'billing', limit: 1_000 },
  { kind: 'match', topic: 'payments' },
]

/** The ids that the release gave out while it wrote the sample. Samples before 0.6.0 lack this file. */
const idsFile = 'sample-ids.json'
interface SampleIds {
  readonly retiredSchemaId: number
  readonly deletionUndoId: string
}

function serveProject(installation: Installation, folder: string): Promise<Served> {
  const paths = { file: 'brokerbench.yaml', from: 'sample.bundle', data: 'data' }
  const flags = Object.entries(paths).map(([flag, path]) => `--${flag}=${join(folder, path)}`)
  return startServer(installation, ['serve', '--port=0', '--registry-port=0', '--ui-port=0', ...flags])
}

export async function writeProjectSample(installation: Installation, folder: string, bundle: string): Promise<void> {
  mkdirSync(folder)
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  copyFileSync(bundle, join(folder, 'sample.bundle'))
  const { ready, stop } = await serveProject(installation, folder)
  try {
    const workbench = await connectWorkbench(ready.workbench)
    const { call } = workbench
    await applyChange(workbench, { kind: 'topics.alterConfig', topic: 'payments', set: { 'max.message.bytes': '2000000' } })
    const snapshotOptions = ['seeded', '--data', join(folder, 'data')]
    await runCommand(installation, ['snapshots', 'save', ...snapshotOptions])
    const retiredSchemaId = await registerSchema(ready, 'Refund')
    await runCommand(installation, ['snapshots', 'restore', ...snapshotOptions])
    await call('topics.create', { connection, topic: 'drafts', partitions: 2, configs: { 'cleanup.policy': 'compact' } })
    const { undoId } = await applyChange(workbench, { kind: 'topics.delete', topics: ['drafts'] })
    writeFileSync(join(folder, idsFile), JSON.stringify({ retiredSchemaId, deletionUndoId: undoId } satisfies SampleIds))
    for (const condition of watchConditions) await call('watches.start', { connection, id: condition.kind, condition })
  } finally {
    await stop()
  }
  const edited = files['brokerbench.yaml'].replace(droppedSettings.config, '').replace(droppedSettings.compatibility, '')
  writeFileSync(join(folder, 'brokerbench.yaml'), edited)
}

async function applyChange({ call }: WorkbenchCalls, change: object): Promise<{ undoId: string }> {
  const { fingerprint } = (await call('changes.plan', { connection, change })) as { fingerprint: string }
  return (await call('changes.apply', { connection, change, fingerprint })) as { undoId: string }
}

async function registerSchema({ registry }: Served['ready'], name: string): Promise<number> {
  const body = JSON.stringify({ schema: JSON.stringify({ type: 'record', name, fields }) })
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body }
  const response = await fetch(`${registry}/subjects/${name}/versions`, request)
  return ((await response.json()) as { id: number }).id
}

/** Starts the project again. Any record that the seed ledger does not recognize is then in its topic twice. */
export async function readProjectSample(installation: Installation, folder: string): Promise<object> {
  const { ready, stop } = await serveProject(installation, folder)
  try {
    const workbench = await connectWorkbench(ready.workbench)
    const { call, first } = workbench
    const readRecords = (topic: string) => readTopic(installation, { 'bootstrap.servers': ready.bootstrap }, topic, 'hex')
    const audit = (await first('connections.audit', {})) as { change: { undo: { id: string } } }
    const { notifications } = (await first('watches.state')) as { notifications: { evidence: object }[] }
    return {
      payments: await readRecords('payments'),
      shipments: await readRecords('shipments'),
      customers: await readRecords('customers'),
      audit,
      undo: await call('changes.readUndo', { undoId: audit.change.undo.id }),
      endedWatches: notifications.map(it => it.evidence),
      ...(existsSync(join(folder, idsFile)) && (await readHistory(ready, workbench, folder))),
    }
  } finally {
    await stop()
  }
}

/** Reads what is no longer in the brokers' logs or the project's file. */
async function readHistory(ready: Served['ready'], { call }: WorkbenchCalls, folder: string): Promise<object> {
  const { retiredSchemaId, deletionUndoId } = JSON.parse(readFileSync(join(folder, idsFile), 'utf8')) as SampleIds
  const retired = (await (await fetch(`${ready.registry}/schemas/ids/${retiredSchemaId}`)).json()) as { schema?: string }
  const configs = (await call('topics.config', { connection, topic: 'shipments' })) as { name: string; source: string }[]
  return {
    retiredSchema: retired.schema,
    nextSchemaId: await registerSchema(ready, 'Return'),
    hasDroppedConfig: configs.some(it => it.name === 'segment.ms' && it.source === 'topic'),
    hasDroppedCompatibility: (await fetch(`${ready.registry}/config/shipments-value`)).ok,
    deletionUndo: await call('changes.readUndo', { undoId: deletionUndoId }),
  }
}
