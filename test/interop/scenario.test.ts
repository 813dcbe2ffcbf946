import { spawn } from 'node:child_process'
import { connect } from 'node:net'
import { expect, it } from 'vitest'
import type { ScenarioRunView } from '../../src-main/contract/views/scenarios.ts'
import { payingProgram, startScenario } from '../helpers/app/scenario-command.ts'
import { startServe } from '../helpers/app/serve-process.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'

const scenario = (fault: string, expectation = 'never: lost', length = '4s') => `brokers: 1
topics: { payments: }
faults: [{ at: 500ms, ${fault} }]
length: ${length}
patience: 1s
expect: [${expectation}]
`
const kill = 'broker: 1, kill: true, for: 500ms'
const refusal = 'api: Produce, error: INVALID_RECORD, count: 2'
const shell = (script: string) => ['sh', '-c', script, 'sh', ...payingProgram]

// It mostly waits, so it runs beside the table below.
it.concurrent('the UI runs a scenario on its cluster with the connected application, and authenticates if required', async context => {
  const { expect } = context
  const serve = await startServe({ args: ['--brokers', '1', '--ui-port', '0'] })
  const payer = spawn(process.execPath, payingProgram.slice(1), { env: { KAFKA_BROKERS: serve.bootstrap } })
  const workbench = await connectWorkbench(serve.workbench)
  context.onTestFinished(async () => {
    payer.kill()
    workbench.close()
    await serve.stop()
  })
  const view = async () => (await workbench.first('scenarios.watch')) as ScenarioRunView
  await expect(workbench.call('scenarios.run', { name: 'network-split' })).rejects.toThrow('needs 3 brokers')
  await workbench.call('scenarios.run', { text: scenario('broker: 1, pause: true', 'never: lost', '5m') })
  await expect(workbench.call('scenarios.run', { name: 'lost-response' })).rejects.toThrow('already running')
  await expect.poll(view).toMatchObject({ faults: [{ state: 'on' }] })
  await workbench.call('scenarios.stop')
  expect(await view()).toMatchObject({ outcome: 'unknown', expectations: [{ state: 'unknown' }] })
  expect(await workbench.call('faults.list', { connection: 'local' })).toMatchObject([{ ended: { by: 'removal' } }])

  await workbench.call('scenarios.run', { text: scenario(kill, 'never: lost, { writable: payments, within: 1m }') })
  await expect.poll(view).toMatchObject({ phase: 'ended' })
  const { outcome, report, samples } = await view()
  expect(outcome, report ?? '').toBe('met')
  expect(report).toContain('kept their settings: payments')
  expect(samples.some(({ writtenPerSecond }) => (writtenPerSecond ?? 0) > 0)).toBe(true)

  await workbench.call('local.secure', {})
  await workbench.call('local.closePlain', { isClosed: true })
  const fed = `${scenario(kill, '{ writable: payments, within: 1m }', '10s')}feed: [{ topic: payments, rate: 50, for: 10s }]`
  await workbench.call('scenarios.run', { text: fed })
  // The run waits 40 s for the application to work.
  await expect.poll(view, { timeout: 150_000 }).toMatchObject({ phase: 'ended' })
  // The payer cannot authenticate, and the feed's own records are no evidence.
  expect((await view()).report).toContain('The application produced no records to payments')
})

it.concurrent.for([
  ['a killed broker keeps its journal', scenario(kill), payingProgram, 0, 'The expectation passed.'],
  ['a fault that never hits', scenario('client: nobody, delay: 1s'), payingProgram, 2, 'This fault never hit'],
  [
    'a group that never appears',
    scenario(kill, '{ group: billing, under: 1, within: 1s }'),
    payingProgram,
    2,
    'committed no offset',
  ],
  ['nothing is acknowledged', scenario(kill), [...payingProgram, '0'], 2, 'sent with acks=0'],
  ['refusals that are not retried', scenario(refusal, 'never: dropped'), payingProgram, 1, '2 records never got into the log'],
  ['a program that does not exist', scenario(kill), ['./no-such-program'], 2, 'there is no such program'],
  ['an application that ends at once', scenario(kill), shell('exit 3'), 2, 'exited with status 3'],
] as const)('%s', async ([, text, command, status, sentence], context) => {
  const run = startScenario(context, text, ['--', ...command])
  context.expect(await run.status, run.stderr()).toBe(status)
  context.expect(Object.values(run.report().headline).join(' ')).toContain(sentence)
})

it('an application that never connects is given up', async context => {
  const run = startScenario(context, scenario(kill), ['--wait', '500ms', '--', 'sleep', '600'])
  expect([await run.status, run.report().headline.second]).toEqual([2, expect.stringContaining('did not connect within 500 ms')])
})

it('reports an error with file and line, and starts nothing', async context => {
  const run = startScenario(context, scenario('brokr: 1, kill: true'), ['--', 'sh', '-c', 'echo started'])
  expect([await run.status, run.stderr()]).toEqual([
    2,
    expect.stringMatching(/^brokerbench: mine.yaml:3: .*Did you mean "broker"\?.*\n$/),
  ])
})

it('the report has the finding about a hot key, but not the key', async context => {
  const run = startScenario(context, scenario('api: Produce, delay: 1ms'), ['--', ...payingProgram, '-1', 'customer-4711'])
  await run.status
  expect(run.report().findings?.find(({ id }) => id === 'hot-key')).toMatchObject({
    sentence: 'Most records of payments have the same key.',
    evidence: expect.stringContaining('In a sample, the key … has about'),
  })
  expect(JSON.stringify(run.report())).not.toContain('customer-4711')
})

it.for([
  [[], 1],
  [['--restart'], 0],
] as const)('a crash is reported, with the flags %j', async ([flags, status], context) => {
  const script = '[ -e crashed ] && exec "$@"; "$@" & until [ -e crashed ]; do sleep 0.1; done; exit 7'
  const run = startScenario(context, scenario('api: Produce, delay: 1ms', 'never: lost', '6s'), [
    ...flags,
    '--',
    ...shell(script),
  ])
  await expect.poll(run.stderr).toContain('are answered 1 ms late')
  spawn('touch', ['crashed'], { cwd: run.folder })
  expect(await run.status, run.stderr()).toBe(status)
  expect(JSON.stringify(run.report())).toContain('The application crashed with status 7')
})

const isOpen = (port: number) =>
  new Promise(resolve => {
    const socket = connect(port, '127.0.0.1', () => resolve(socket.destroy() && true)).on('error', () => resolve(false))
  })

it.for([
  ['SIGINT', 2],
  ['SIGKILL', null],
] as const)('%s leaves no process, port or folder', async ([signal, status], context) => {
  const stubborn = shell('trap "" TERM; sleep 600 & "$@"; sleep 600')
  const run = startScenario(context, scenario('broker: 1, pause: true', 'never: lost', '5m'), ['--', ...stubborn])
  await expect.poll(run.stderr).toContain('Broker 1 is paused')
  const port = Number(/127\.0\.0\.1:(\d+)/.exec(run.stderr())?.[1])
  expect([await isOpen(port), run.leftOver().length]).toEqual([true, 1])
  run.child.kill(signal)
  expect(await run.status).toBe(status)
  await expect.poll(run.leftOver).toEqual([])
  expect(await isOpen(port)).toBe(false)
})
