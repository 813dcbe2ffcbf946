// A project's folder with its data directory: the seed ledger, a change that can be undone, and the watches that were running.
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connectWorkbench } from '../app/workbench-call.ts'
import { startServer, type Installation, type Served } from './programs.ts'
import { readTopic } from './read-topic.ts'

const fields = [
  { name: 'id', type: 'string' },
  { name: 'parcels', type: 'int' },
]
const files = {
  'brokerbench.yaml': `format: 5
cluster: {properties: {offsets.topic.num.partitions: 1, log.retention.ms: -1}}
topics:
  - payments
  - {name: shipments, partitions: 2}
schemas:
  - {subject: shipments-value, file: shipment.avsc}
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
    const { call } = await connectWorkbench(ready.workbench)
    const change = { kind: 'topics.alterConfig', topic: 'payments', set: { 'max.message.bytes': '2000000' } }
    const { fingerprint } = (await call('changes.plan', { connection, change })) as { fingerprint: string }
    await call('changes.apply', { connection, change, fingerprint })
    for (const condition of watchConditions) await call('watches.start', { connection, id: condition.kind, condition })
  } finally {
    await stop()
  }
}

/** Starts the project again. Any record that the seed ledger does not recognize is then in its topic twice. */
export async function readProjectSample(installation: Installation, folder: string): Promise<object> {
  const { ready, stop } = await serveProject(installation, folder)
  try {
    const { call, first } = await connectWorkbench(ready.workbench)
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
    }
  } finally {
    await stop()
  }
}
