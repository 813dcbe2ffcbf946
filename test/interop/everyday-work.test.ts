import { describe } from 'vitest'
import { removeDataFolder, startServe } from '../helpers/app/serve-process.ts'
import { busyOverrides } from '../helpers/checks/everyday-work/busy-cluster.ts'
import { testEverydayWork } from '../helpers/checks/everyday-work/tasks.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'

describe.each(['with', 'without'])('everyday work succeeds on a busy cluster %s a registry', registry => {
  testEverydayWork(async () => {
    const port = await freePortRun(4)
    const overrides = busyOverrides.flatMap(override => ['--override', override])
    const serve = await startServe({ port, args: ['--brokers', '1', '--registry-port', String(port + 3), ...overrides] })
    return {
      bootstrap: serve.bootstrap,
      registryUrl: registry === 'with' ? `http://127.0.0.1:${port + 3}` : undefined,
      close: () => serve.stop().then(() => removeDataFolder(serve.dataFolder)),
    }
  })
})
