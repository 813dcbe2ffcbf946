import { describe, expect, it } from 'vitest'
import { BrokerLoggers, loggerNames } from '../../../../broker-core/broker/server/broker-loggers.ts'
import { alteringLoggers, describingLoggers } from '../../../../broker-core/broker/server/handlers/logger-configs.ts'
import type { Handler, RequestContext } from '../../../../broker-core/broker/server/handler.ts'
import { describeConfigs } from '../../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { incrementalAlterConfigs } from '../../../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { sourceFiles } from '../../../helpers/project/source-files.ts'

const shown: string[] = []
const quietSink = {
  write: (level: string, event: string, _fields?: object, overridesMinimumLevel?: boolean) => {
    if (level === 'warn' || overridesMinimumLevel === true) shown.push(event)
  },
}
const context = {} as RequestContext
const next = <A>(api: A, answer: object) => ({ api, handle: () => answer }) as unknown as Handler
const set = (name: string, value: string | null, configOperation = 0) => ({ name, value, configOperation })

function world() {
  shown.length = 0
  const loggers = new BrokerLoggers(quietSink)
  const deps = { nodeId: 1, loggers }
  const others = next(incrementalAlterConfigs, {
    throttleTimeMs: 0,
    responses: [{ errorCode: 0, errorMessage: null, resourceType: 2, resourceName: 't' }],
  })
  const altering = alteringLoggers(others as Handler<typeof incrementalAlterConfigs>, deps)
  const describing = describingLoggers(next(describeConfigs, {}) as Handler<typeof describeConfigs>, deps)
  const alter = async (configs: ReturnType<typeof set>[], resourceName = '1') => {
    const resources = [
      { resourceType: 2, resourceName: 't', configs: [] },
      { resourceType: 8, resourceName, configs },
    ]
    return (await altering.handle({ resources, validateOnly: false }, context))?.responses
  }
  return { loggers, describing, alter }
}

describe('loggers of a broker', () => {
  it('has one for every event that the brokers write', () => {
    const events = sourceFiles(['broker-core']).flatMap(({ text }) => [
      ...text.matchAll(/write\(\s*'(?:debug|info|warn|error)',\s*'([a-z-]+)\./g),
    ])
    const names = new Set(events.map(([, name]) => name))
    expect(names.size).toBeGreaterThan(10)
    expect([...names].filter(name => !(loggerNames as readonly (string | undefined)[]).includes(name))).toEqual([])
  })

  it('shows what was asked for, and hides what is below its level', async () => {
    const { loggers, alter } = world()
    loggers.write('debug', 'raft.vote')
    await alter([set('raft', 'DEBUG'), set('follower', 'ERROR')])
    loggers.write('debug', 'raft.vote')
    loggers.write('warn', 'follower.out-of-range')
    loggers.write('warn', 'controller.late')
    expect(shown).toEqual(['raft.vote', 'controller.late'])
    await alter([set('raft', null, 1)])
    loggers.write('debug', 'raft.vote')
    expect(shown).toHaveLength(2)
  })

  it('answers in the order of the request, and changes nothing when one change is wrong', async () => {
    const { loggers, alter } = world()
    expect(await alter([set('raft', 'DEBUG'), set('nobody', 'DEBUG')])).toMatchObject([
      { resourceType: 2, errorCode: 0 },
      { resourceType: 8, errorCode: 40, errorMessage: 'Logger nobody does not exist!' },
    ])
    expect(loggers.levels().find(it => it.name === 'raft')?.level).toBe('INFO')
    expect(await alter([set('raft', 'LOUD')])).toMatchObject([{}, { errorCode: 40 }])
    expect(await alter([set('root', null, 1)])).toMatchObject([{}, { errorCode: 42 }])
    expect(await alter([set('raft', 'DEBUG')], '2')).toMatchObject([{}, { errorCode: 42 }])
  })

  it('tells the level of each', async () => {
    const { describing, alter } = world()
    await alter([set('root', 'WARN'), set('raft', 'TRACE')])
    const resources = [{ resourceType: 8, resourceName: '1', configurationKeys: ['root', 'raft', 'log'] }]
    const reply = await describing.handle({ resources, includeSynonyms: true, includeDocumentation: false }, context)
    expect(reply?.results[0]?.configs.map(it => `${it.name}=${it.value}`)).toEqual(['root=WARN', 'log=WARN', 'raft=TRACE'])
  })
})
