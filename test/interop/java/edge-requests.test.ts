import { readFileSync, writeFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { edgeProperties, recordedResponses, sendEdgeRequests } from '../../helpers/checks/edge-requests.ts'

/** RECORD_EDGE_REQUESTS=1 records the responses again. */
const isRecording = process.env['RECORD_EDGE_REQUESTS'] !== undefined

it('Apache Kafka gives the recorded responses to unusual requests', async context => {
  const missing = apacheKafkaMissing()
  if (missing !== undefined) context.skip(missing)
  const kafka = await startApacheKafka(1, { overrides: Object.entries(edgeProperties).map(pair => pair.join('=')) })
  onTestFinished(() => kafka.close())
  const responses = await sendEdgeRequests(Number(kafka.bootstrap.split(':')[1]))
  if (isRecording) writeFileSync(recordedResponses, `${JSON.stringify(responses, null, 1)}\n`)
  expect(responses).toEqual(JSON.parse(readFileSync(recordedResponses, 'utf8')))
})
