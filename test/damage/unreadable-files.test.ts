import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { createFolder, damages, findTopic, startClusterIn } from '../helpers/clusters/damaged-cluster.ts'
import { createTopic } from '../helpers/clients/broker-requests.ts'
import { checkUnreadable, fileKindNames, harmNames, harms } from '../helpers/checks/unreadable-files.ts'
import { openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

// The brokers take turns, so that each kind of file is damaged on each of them. `integration/lost-files.test.ts` runs a few rows.
describe.each(['stop', 'kill'] as const)('after a %s', ending => {
  const rows = fileKindNames.flatMap((kind, row) =>
    harmNames.map((harm, column) => [kind, harm, ((row + column) % 3) + 1] as const),
  )
  it.each(rows)('%s: %s on broker %i', (kind, harm, brokerId) => checkUnreadable(kind, harm, brokerId, ending))
})

it.each(harmNames)('a secured cluster starts, and requires authentication, with all its own files %s', async harm => {
  const folder = createFolder()
  const security = { names: [], isPlainClosed: true }
  const first = await openLocalWorkbench(folder, { port: 0, brokers: 1, security })
  await first.start().finally(() => first.close())
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(name => !/^broker-1.(?!meta)/.test(name))
  // Without an intact `cluster.json`, a partly overwritten lock file could be another program's.
  for (const path of names.filter(name => name !== '.lock').map(name => join(folder, name)))
    if (statSync(path).isFile()) writeFileSync(path, harms[harm](readFileSync(path)))
  if (harm === 'emptied') rmSync(join(folder, 'security/security.json'))

  const cluster = await startClusterIn(folder)
  expect(cluster.host.shape.security?.isPlainClosed).toBe(true)
  expect(cluster.complaints.join()).toContain('authority.pem.damaged')
})

it('an added broker keeps its replicas without its meta.properties', async () => {
  const folder = createFolder()
  for (const brokers of [1, 2]) {
    const earlier = await openLocalWorkbench(folder, { port: 0, brokers })
    await earlier.start().finally(() => earlier.close())
  }
  const first = await startClusterIn(folder)
  await createTopic(first.talk, first.host.broker(1).view.port, { name: 'single', partitions: 2, replicationFactor: 1 })
  await first.end('stop')
  const readIdentity = () => readFileSync(join(folder, 'broker-2/meta.properties'), 'utf8')
  const identity = readIdentity()
  damages['meta.properties'].apply(join(folder, 'broker-2'))

  await findTopic(await startClusterIn(folder), 'single')
  expect(readIdentity()).toBe(identity)
})
