import { expect, it, onTestFinished } from 'vitest'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { describeUserScramCredentials } from '../../broker-core/kafka/protocol/messages/50-describe-user-scram-credentials.ts'
import { createBrokerRequester } from '../helpers/clients/broker-requests.ts'
import { eventually } from '../helpers/waiting/eventually.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { removeDataFolder, startServe } from '../helpers/app/serve-process.ts'

const noTopics = {
  topics: [],
  allowAutoTopicCreation: false,
  includeClusterAuthorizedOperations: false,
  includeTopicAuthorizedOperations: false,
}

it('lists all brokers and users in the first responses of every broker of a new, secured cluster', async () => {
  const port = await freePortRun(3)
  const starting = startServe({ port, args: ['--no-ui', '--secure'] })
  const talk = createBrokerRequester()
  onTestFinished(async () => {
    talk.close()
    const serve = await starting
    await serve.stop()
    removeDataFolder(serve.dataFolder)
  })
  async function countAtOnce(brokerPort: number) {
    const { brokers } = await eventually(() => talk.call(brokerPort, metadata, noTopics), 'an open port')
    const { results } = await talk.call(brokerPort, describeUserScramCredentials, { users: null })
    return { brokers: brokers.length, users: results.length }
  }
  const complete = { brokers: 3, users: 2 }
  expect(await Promise.all([port, port + 1, port + 2].map(countAtOnce))).toEqual([complete, complete, complete])
})
