import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { runCli } from '../helpers/app/run-cli.ts'

it('reassign-partitions points to the older tutorials only if the unknown broker is 0', async () => {
  const cluster = await startCluster({ brokers: 1 })
  onTestFinished(() => cluster.close())
  const address = `127.0.0.1:${cluster.bootstrap[0]?.port}`
  const moveTo = (replicas: number[]) =>
    runCli(['reassign-partitions', '--bootstrap-server', address, '--execute', '--reassignment-json-file', 'plan.json'], '', {
      readFile: () => Buffer.from(JSON.stringify({ version: 1, partitions: [{ topic: 'orders', partition: 0, replicas }] })),
    })
  expect(await moveTo([1, 0])).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/Unknown broker id 0\n.* older-tutorials\n$/),
  })
  expect(await moveTo([1, 9])).toMatchObject({ status: 1, stderr: expect.stringMatching(/Unknown broker id 9\n$/) })
})
