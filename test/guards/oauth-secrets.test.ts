import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { ItemOf, OutputOf } from '../../src-main/contract/contract.ts'
import { openBundle } from '../../src-main/transfer/slices/bundle/open-bundle.ts'
import { createTestKafka } from '../helpers/clients/kafkajs-client.ts'
import { clientSecret, connectWithOauth, type OauthSetup, refreshToken, topic } from '../helpers/app/oauth-connection.ts'
import { listReadableFiles } from '../helpers/system/platform.ts'

function listCommandLines(): string {
  if (process.platform !== 'win32') return execFileSync('ps', ['-A', '-ww', '-o', 'args'], { encoding: 'utf8' })
  return execFileSync('powershell', ['-NoProfile', '-Command', '(Get-CimInstance Win32_Process).CommandLine'], {
    encoding: 'utf8',
  })
}

const readFilesIn = (folder: string): string =>
  listReadableFiles(folder)
    .map(path => readFileSync(path, 'latin1'))
    .join('\n')

/** The Requests view after a client has produced through the connection's proxy. */
async function recordRequests({ workbench, connection }: OauthSetup): Promise<string> {
  const { bootstrap } = (await workbench.call('proxy.start', { connection })) as OutputOf<'proxy.start'>
  const updates = workbench.follow<ItemOf<'wire.watch'>>('wire.watch', { connection, includesOwn: true })
  await expect.poll(() => updates.length).toBeGreaterThan(0)
  const producer = createTestKafka(bootstrap).producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: 'an order' }] })
  await producer.disconnect()
  const requests = () => updates.flatMap(update => update.requests)
  await expect.poll(() => JSON.stringify(requests())).toContain('Produce')
  return JSON.stringify([updates, await workbench.call('wire.fields', { connection, ids: requests().map(({ id }) => id) })])
}

async function takeBundle({ workbench, connection, serve }: OauthSetup): Promise<string> {
  const path = join(serve.dataFolder, 'orders.bundle')
  const request = { connection, topics: [topic], target: { kind: 'bundle', path } }
  const progress = workbench.follow<ItemOf<'slices.take'>>('slices.take', request)
  await expect.poll(() => progress.at(-1)).toMatchObject({ phase: 'done', records: 1 })
  const bundle = await openBundle(path)
  await bundle.close()
  return JSON.stringify(bundle.contents)
}

it('shows no secret or token in a message, the log, a file, the process list, a bundle or the Requests view', async () => {
  const setup = await connectWithOauth()
  const { provider, tokens, serve, workbench, input } = setup
  const requests = await recordRequests(setup)
  const bundle = await takeBundle(setup)
  const processes = listCommandLines()
  provider.respond = () => [400, { error: 'invalid_grant', error_description: `${clientSecret} and ${refreshToken} are wrong` }]
  const messages = JSON.stringify([
    await workbench.call('connections.test', input),
    await workbench.first('connections.watch', {}),
  ])
  expect(messages).toContain('are wrong')

  const places = { requests, bundle, processes, messages, log: serve.stderr(), files: readFilesIn(serve.dataFolder) }
  const secrets = [clientSecret, btoa(`shop:${clientSecret}`), refreshToken, ...tokens]
  // The Requests view also shows raw bytes.
  const toHex = (text: string) => [...Buffer.from(text)].map(byte => byte.toString(16).padStart(2, '0')).join(' ')
  const findIn = (needles: readonly string[]) =>
    Object.entries(places).flatMap(([place, text]) => (needles.some(needle => text.includes(needle)) ? [place] : []))
  expect(findIn([topic])).toEqual(expect.arrayContaining(['requests', 'bundle', 'files']))
  expect(processes).toContain('serve.js')
  expect(findIn([toHex(topic)])).toEqual(['requests'])
  expect(findIn([...secrets, ...secrets.map(toHex)])).toEqual([])
})
