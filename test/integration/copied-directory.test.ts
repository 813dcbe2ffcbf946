import { cpSync } from 'node:fs'
import { createServer } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { bindServer, loopback } from '../../broker-core/kafka/env/node/network/listen.ts'
import { listPorts, membersOf } from '../../src-main/local-cluster/cluster-shape.ts'
import { createBrokerRequester, createTopic } from '../helpers/clients/broker-requests.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

function createFolder(copyOf?: string): string {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  if (copyOf !== undefined) cpSync(copyOf, folder, { recursive: true })
  return folder
}

async function openCluster(...parameters: Parameters<typeof openLocalWorkbench>): Promise<LocalWorkbench> {
  const cluster = await openLocalWorkbench(...parameters)
  onTestFinished(() => cluster.close())
  return cluster
}

/** The client ids of nodes. Other clients, such as the original's workbench or those of an earlier test, may still retry these ports. */
const nodeClientId = /(?:broker|raft-client)-\d/

/** Listens on the ports. The returned list gets the port of each connection from a node. */
async function recordConnections(ports: readonly number[]): Promise<number[]> {
  const contacted: number[] = []
  for (const port of ports) {
    const server = createServer(socket => {
      socket.on('error', () => socket.destroy())
      socket.once('data', (request: Buffer) => {
        if (nodeClientId.test(request.toString('latin1'))) contacted.push(port)
        socket.destroy()
      })
    })
    onTestFinished(() => void server.close())
    await bindServer(server, loopback, port)
  }
  return contacted
}

it('a copy neither contacts nor advertises the addresses of its original, even while one of its brokers is down', async () => {
  const talk = createBrokerRequester()
  onTestFinished(() => talk.close())
  const original = await openCluster(createFolder(), { brokers: 3, port: 0 })
  await original.start()
  await original.host.members.add(null)
  await createTopic(talk, original.host.broker(1).view.port, { name: 'before', replicationFactor: 4 })
  await original.host.stop()

  // The original keeps its ports while its brokers are stopped, so the copy moves.
  const copy = await openCluster(createFolder(original.folder))
  const originalPorts = listPorts(original.host.shape)
  expect(listPorts(copy.host.shape).filter(port => originalPorts.includes(port))).toEqual([])
  const contacted = await recordConnections(originalPorts)
  await Promise.all([1, 2, 4].map(brokerId => copy.host.broker(brokerId).start()))

  const { brokers } = await createTopic(talk, copy.host.broker(1).view.port, { name: 'after', replicationFactor: 1 })
  const ownPorts = membersOf(copy.host.shape).map(member => member.port)
  expect(brokers.filter(broker => !ownPorts.includes(broker.port))).toEqual([])
  await copy.start()
  expect(contacted).toEqual([])
  expect(copy.complaints.filter(line => line.includes('DUPLICATE_BROKER_REGISTRATION'))).toEqual([])
})
