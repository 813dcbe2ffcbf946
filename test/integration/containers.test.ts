import { createServer } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { bindServer } from '../../broker-core/kafka/env/node/network/listen.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { openConnection } from '../../broker-core/kafka/wire/outbound-connection.ts'
import { isPortUsable } from '../../src-main/local-cluster/port-choice.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

/** Plays the bridge's address. */
const address = '127.0.0.2'

async function start(options: Parameters<typeof openLocalWorkbench>[1]) {
  const folder = newDataFolder()
  const port = await freePortRun(4)
  const bench = await openLocalWorkbench(folder, { brokers: 1, port, hasRegistry: true, ...options })
  onTestFinished(async () => {
    await bench.close()
    removeDataFolder(folder)
  })
  await bench.start()
  return { ...bench, containerPort: port + 10_000, registryPort: Number(bench.registryUrl?.split(':')[2]) }
}

async function connect(port: number) {
  const connection = await openConnection({ host: address, port }, { clientId: 'container', requestTimeoutMs: 60_000 }, nodeEnv())
  onTestFinished(() => connection.close())
  return {
    async listBrokers() {
      const { brokers } = await connection.call(metadata, 9, metadata.request.zero)
      return brokers.map(it => `${it.host}:${it.port}`).sort()
    },
  }
}

it('serves containers on added and restored brokers', async () => {
  const { call, caughtUp, containerPort, host } = await start({ containers: address })
  await call('local.addBroker', {})
  await call('snapshots.save', { name: 'two' })
  await host.reset()
  await call('snapshots.restore', { name: 'two' })
  await caughtUp()
  const expected = [containerPort, containerPort + 1].map(port => `host.docker.internal:${port}`)
  expect(await (await connect(containerPort + 1)).listBrokers()).toEqual(expected)
  expect(host.view.value.containers?.bootstrap).toBe(expected.join())
})

it('opens all listeners or none, and closes them for good when the cluster is secured', async () => {
  const { call, caughtUp, close, containerPort, folder, host, registryPort } = await start({})
  const expectClosed = async () => {
    expect(host.view.value.containers).toBeUndefined()
    for (const port of [containerPort, registryPort]) expect(await isPortUsable(address, port)).toBe(true)
  }
  for (const port of [containerPort, registryPort]) {
    const otherProgram = createServer()
    await bindServer(otherProgram, address, port)
    await expect(call('local.openToContainers', { address }).finally(() => otherProgram.close())).rejects.toThrow(
      `port ${port} on ${address}`,
    )
    await expectClosed()
  }

  await call('local.openToContainers', { address })
  await caughtUp()
  const container = await connect(containerPort)
  expect(await container.listBrokers()).toEqual([`host.docker.internal:${containerPort}`])
  expect(host.brokersToRestart()).toEqual([])
  const subjectsUrl = `http://${address}:${registryPort}/subjects`
  expect(await (await fetch(subjectsUrl)).json()).toEqual([])
  expect((await fetch(subjectsUrl, { headers: { origin: 'http://site.example' } })).status).toBe(403)

  await call('local.secure', {})
  await expectClosed()
  await expect(container.listBrokers()).rejects.toThrow(/closed|reset/i)
  await expect(call('local.openToContainers', { address })).rejects.toThrow('a secured cluster')
  await close()
  await expect(openLocalWorkbench(folder, { containers: address })).rejects.toThrow('a secured cluster')
})
