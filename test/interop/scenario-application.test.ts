import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { relayProgram, startScenario } from '../helpers/app/scenario-command.ts'

const scenario = (fault: string, length = '500ms') => `format: 2
brokers: 1
link: value.id
topics: { orders: , payments: }
feed: [{ topic: orders, rate: 40, for: 500ms }]
faults: [{ at: 200ms, ${fault} }]
length: ${length}
patience: 2s
expect: [{ keys: orders, reach: payments }]
`
const relay = [...relayProgram, 'orders', 'payments', 'billing']
/** The shell stays the parent of the application, and has another child that ignores SIGTERM. */
const forking = ['sh', '-c', '(trap "" TERM; exec sleep 600) & "$@"', 'sh', ...relay]

it.concurrent.for([
  ['kill, when: before-commit', 'at-least-once', 0, 'passed'],
  ['kill, when: before-commit', 'exactly-once', 1, 'more than once'],
  ['freeze, when: after-fetch', 'exactly-once', 1, 'more than once'],
] as const)('%s with %s has the status %i, and leaves no process', async ([fault, guarantee, status, sentence], context) => {
  const run = startScenario(context, scenario(`application: ${fault}`), ['--guarantee', guarantee, '--', ...forking])
  context.expect(await run.status, run.stderr()).toBe(status)
  context.expect(Object.values(run.report().headline).join(' ')).toContain(sentence)
})

it.concurrent.for([
  ['SIGINT', 2],
  ['SIGKILL', null],
] as const)('%s while the application is frozen leaves no process', async ([signal, status], context) => {
  const run = startScenario(context, scenario('application: freeze, for: 5m', '6m'), ['--', ...forking])
  await context.expect.poll(run.stderr).toContain('is frozen')
  run.child.kill(signal)
  context.expect(await run.status).toBe(status)
  await context.expect.poll(run.leftOver).toEqual([])
})

it.concurrent('restarts an application that exits with status 0 if the scenario says so, and waits for it to start', async context => {
  const quitting = [
    'sh',
    '-c',
    '[ -e quit ] && sleep 6 && exec "$@"; "$@" & until [ -e quit ]; do sleep 0.1; done; kill $!',
    'sh',
    ...relay,
  ]
  const run = startScenario(context, `${scenario('api: Produce, delay: 1ms, for: 3s', '4s')}restart: true`, ['--', ...quitting])
  await context.expect.poll(run.stderr).toContain('1 ms late')
  writeFileSync(join(run.folder, 'quit'), '')
  context.expect(await run.status, run.stderr()).toBe(0)
  context.expect(run.report().notes.join(' ')).toContain('exited with status 0')
})

it('encodes JSON Lines with a schema that the application registers, under other names', async context => {
  const folder = mkdtempSync(join(tmpdir(), 'scenario-input-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const records = join(folder, 'in.jsonl')
  writeFileSync(records, Array.from({ length: 300 }, (_, n) => `{"order": {"code": "secret-${n}"}}\n`).join(''))
  const order = { type: 'record', name: 'Order', fields: [{ name: 'code', type: 'string' }] }
  const schema = JSON.stringify({ type: 'record', name: 'Placed', fields: [{ name: 'order', type: order }] })
  const register = `fetch(process.env.SCHEMA_REGISTRY_URL + '/subjects/in-value/versions', {
    method: 'POST', headers: { 'content-type': 'application/json' }, body: ${JSON.stringify(JSON.stringify({ schema }))} })`
  const application = ['sh', '-c', '"$1" -e "$0" && exec "$@"', register, ...relayProgram, 'in', 'out', 'g', 'commit-first']
  const names = ['--input', 'in', '--output', 'out', '--group', 'g', '--link', 'value.order.code']
  const input = ['--records', records, '--schema', 'in-value', '--junit', 'junit.xml']
  const run = startScenario(context, scenario('application: kill, when: after-commit, topic: orders'), [
    ...names,
    ...input,
    '--',
    ...application,
  ])
  expect(await run.status, run.stderr()).toBe(1)
  const xml = readFileSync(join(run.folder, 'junit.xml'), 'utf8')
  expect(xml).toMatch(/<failure message="[^"]*did not reach out, first in-\d at offset/)
  expect(xml).toContain('Output never written')
  expect(xml).not.toContain('secret')
})
