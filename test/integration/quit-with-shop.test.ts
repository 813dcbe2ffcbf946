import { expect, it, onTestFinished } from 'vitest'
import { removeDataFolder, startServe } from '../helpers/app/serve-process.ts'
import { connectWorkbench } from '../helpers/app/workbench-call.ts'

it('quits in order while the sample shop produces and reads', async () => {
  const serve = await startServe({ args: ['--ui-port', '0'] })
  onTestFinished(() => removeDataFolder(serve.dataFolder))
  const { call, close } = await connectWorkbench(serve.workbench)
  onTestFinished(close)
  await call('sampleShop.start', { connection: 'local', ordersPerSecond: 50 })
  // Whoever has not closed everything after 4.7 s is ended with status 1.
  expect(await serve.stop()).toBe(0)
})
