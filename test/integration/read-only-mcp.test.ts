import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { newDataFolder, removeDataFolder, type ServeProcess, startServe } from '../helpers/app/serve-process.ts'
import { type Agent, startAgent } from '../helpers/app/mcp-agent.ts'
import { mockRegistry } from '../helpers/fakes/mock-registry.ts'
import { type RecordedCluster, startRecordedCluster } from '../helpers/clusters/recorded-cluster.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { moveDataDirectory } from '../helpers/system/platform.ts'

describe('MCP', () => {
  const appHome = newDataFolder()
  const app = moveDataDirectory(appHome)
  let recorded: RecordedCluster
  let serve: ServeProcess

  beforeAll(async () => {
    recorded = await startRecordedCluster()
    serve = await startServe({ dataFolder: app.dataDirectory, args: ['--brokers', '1'] })
    for (const bootstrap of [recorded.bootstrap, serve.bootstrap]) {
      for (const topic of ['agent', 'other']) await runCli(['topics', '-b', bootstrap, '--create', '--topic', topic])
      await runCli(['console-producer', '-b', bootstrap, '--topic', 'agent'], '{"total":1}\n')
      const reset = '--reset-offsets --group agent --topic agent --to-latest --execute'
      await runCli(['consumer-groups', '-b', bootstrap, ...reset.split(' ')])
    }
  })
  afterAll(async () => {
    await serve.stop()
    await recorded.close()
    removeDataFolder(appHome)
  })

  /** A tool with another required argument fails these tests until that argument is added. */
  const validArguments = {
    topic: 'agent',
    toTopic: 'other',
    group: 'agent',
    subject: 'typed-value',
    field: 'value.total',
    partition: 0,
    offset: 0,
    since: '1m',
  }
  const optionalArguments: Readonly<Record<string, object>> = {
    read_records: { topic: 'agent' },
    explain_record: { topic: 'agent', partition: 0, offset: 0 },
    compare_topics: { link: 'total' },
    produce: { value: 'x' },
    replay_dead_letters: { all: true, to: 'other', force: true, execute: true },
    reset_group_offsets: { to: 'earliest', execute: true },
  }

  async function callEveryTool(agent: Agent) {
    const results = []
    for (const { name, annotations, inputSchema } of (await agent.client.listTools()).tools) {
      const required = Object.entries(validArguments).filter(([field]) => inputSchema.required?.includes(field))
      const { failure = '' } = await agent.call(name, { ...Object.fromEntries(required), ...optionalArguments[name] })
      expect.soft(failure, name).not.toMatch(/validation error|is not exposed/)
      results.push({ name, writes: annotations?.readOnlyHint !== true, failure: failure as string })
    }
    return results
  }

  /** `--registry` makes the command use its own process instead of the app. */
  async function startOnSaved(route: string, bootstrap: string, readOnly: boolean) {
    const registry = await mockRegistry([{ id: 1, schema: '"string"', subject: 'typed-value', version: 1 }])
    const workbench = await connectWorkbench(serve.workbench)
    const { id } = (await workbench.call('connections.add', {
      name: 'saved',
      bootstrap: [bootstrap],
      readOnly,
      registry: { url: registry.url },
    })) as { id: string }
    const options = [...(route === 'own' ? ['--registry', registry.url] : []), ...(readOnly ? ['--allow-writes'] : [])]
    const agent = await startAgent(['-c', 'saved', ...options], app.env)
    onTestFinished(async () => {
      await agent.client.close()
      await workbench.call('connections.remove', { connection: id })
      workbench.close()
    })
    recorded.takeWrites()
    return { agent, registry }
  }

  it.each(['own', 'app'])('sends no write without --allow-writes, on the route %s', async route => {
    const { agent, registry } = await startOnSaved(route, recorded.bootstrap, false)
    const results = await callEveryTool(agent)
    expect(results.map(it => it.name)).toContain('read_records')
    expect.soft(results.filter(it => it.writes)).toEqual([])
    for (const { name, failure } of results) expect.soft(failure, name).toBe('')
    expect.soft(recorded.takeWrites()).toEqual([])
    expect(registry.requests.filter(it => it.method !== 'GET')).toEqual([])
  })

  it.each([
    ['own', 'another'],
    ['app', 'another'],
    ['own', 'the local'],
    ['app', 'the local'],
  ])('keeps a saved connection read-only with --allow-writes, on the route %s to %s cluster', async (route, target) => {
    const { agent } = await startOnSaved(route, target === 'another' ? recorded.bootstrap : serve.bootstrap, true)
    const results = await callEveryTool(agent)
    expect(results.map(it => it.name)).toContain('produce')
    for (const { name, writes, failure } of results)
      expect.soft(failure.includes('the connection saved is read-only'), `${name}: ${failure}`).toBe(writes)
    expect(recorded.takeWrites()).toEqual([])
  })
})
