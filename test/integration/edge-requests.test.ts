import { readFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { edgeProperties, recordedResponses, sendEdgeRequests } from '../helpers/checks/edge-requests.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'

/** Recorded by test/interop/java/edge-requests.test.ts. Our brokers convert static booleans to lower case when they start. */
const ofKafka = JSON.parse(readFileSync(recordedResponses, 'utf8').replaceAll("'FALSE'", "'false'")) as Record<string, string>

const differences = {
  // On purpose: see META-01.
  'Metadata v1 creates a topic': 'LEADER_NOT_AVAILABLE',
  'Metadata v12 creates a topic': 'LEADER_NOT_AVAILABLE',
  // Doubles are parsed as JavaScript parses them.
  "topic min.cleanable.dirty.ratio='0.75d'": 'INVALID_CONFIG',
  "topic min.cleanable.dirty.ratio='0x1'": expect.stringMatching(/^'1\.0'/) as unknown,
}

it('OFF-07, META-08, FETCH-08: unknown partitions, oddly typed configs and recreated topics get the responses of Apache Kafka', async () => {
  const cluster = await startCluster({ brokers: 1, properties: edgeProperties })
  onTestFinished(() => cluster.close())
  expect(await sendEdgeRequests(cluster.bootstrap[0]!.port)).toEqual({ ...ofKafka, ...differences })
})
