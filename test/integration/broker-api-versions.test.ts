import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { runCli } from '../helpers/app/run-cli.ts'

it('broker-api-versions lists the running brokers while one is stopped', async () => {
  const cluster = await startCluster({ brokers: 3 })
  onTestFinished(() => cluster.close())
  await cluster.stop(3)
  const listBrokers = async () => {
    const { stdout } = await runCli(['broker-api-versions', '--bootstrap-server', `127.0.0.1:${cluster.bootstrap[0]?.port}`])
    return stdout.match(/id: \d/g)
  }
  await expect.poll(listBrokers).toEqual(['id: 1', 'id: 2'])
})
