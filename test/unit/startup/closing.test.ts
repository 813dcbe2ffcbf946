import { expect, it } from 'vitest'
import { closeAll } from '../../../src-main/startup/running-app.ts'

const never = new Promise<never>(() => {})

function recorded() {
  const log: string[] = []
  const cluster = {
    async close() {
      log.push('cluster')
      await Promise.resolve()
    },
  }
  return { log, cluster }
}

it('the brokers are stopped without waiting for a workbench that is still loading', async () => {
  const { log, cluster } = recorded()
  await closeAll({ workbench: never, cluster })
  expect(log).toEqual(['cluster'])
})

it('a loaded workbench starts closing before the brokers, and is waited for', async () => {
  const { log, cluster } = recorded()
  const workbench = {
    async close() {
      log.push('workbench')
      await new Promise(resolve => setImmediate(resolve))
      log.push('workbench is closed')
    },
  }
  await closeAll({ workbench: Promise.resolve(workbench), cluster })
  expect(log).toEqual(['workbench', 'cluster', 'workbench is closed'])
})

it('a workbench that failed to load or to close does not prevent the shutdown', async () => {
  const { log, cluster } = recorded()
  await closeAll({ workbench: Promise.reject(new Error('not loaded')), cluster })
  await closeAll({ workbench: Promise.resolve({ close: () => Promise.reject(new Error('not closed')) }), cluster })
  await closeAll({ workbench: undefined, cluster: undefined })
  expect(log).toEqual(['cluster', 'cluster'])
})
