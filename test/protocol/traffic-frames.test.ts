import { array, assert, constantFrom, nat, property, tuple } from 'fast-check'
import { expect, it } from 'vitest'
import { unlessMalformed } from '../../broker-core/kafka/base/bytes/wire-format-error.ts'
import { decodeRequest, decodeResponse } from '../../broker-core/kafka/protocol/frames.ts'
import { apisByKey } from '../../broker-core/kafka/protocol/registry.ts'
import { mergeActivity } from '../../broker-core/traffic/client-activity.ts'
import { doctorFindings } from '../../src-main/diagnosis/clients/diagnose-clients.ts'
import { createFakeTraffic } from '../helpers/fakes/fake-traffic.ts'
import { type FrameSample, recordedFrames } from '../helpers/data/frame-samples.ts'

const frames = recordedFrames()
/** The APIs of producers and consumers, from which most facts come. */
const isWatched = ({ api }: FrameSample) => api.key <= 28 || api.key === 68
const exchanges = frames.flatMap((request, index) => {
  const next = frames[index + 1]
  return request.side === 'request' && isWatched(request)
    ? [{ request, response: next?.side === 'response' ? next : undefined }]
    : []
})

it('takes facts from damaged requests of real clients without failing, and leaves their bytes alone', () => {
  const damage = array(tuple(nat(), constantFrom(0, 1, 0x7f, 0x80, 0xff)), { maxLength: 4 })
  let stepCount = 0
  let shown = 0
  assert(
    property(array(tuple(constantFrom(...exchanges), damage), { minLength: 20, maxLength: 60 }), steps => {
      stepCount += steps.length
      const { nowMs, pass, traffic } = createFakeTraffic()
      const peer = { connectionId: 1, principal: 'User:ANONYMOUS', remoteAddress: '127.0.0.1:1', isClosed: () => false }
      for (const [{ request, response }, changes] of steps) {
        const frame = request.frame.slice()
        // The API and its version stay, so that the response still fits.
        for (const [at, byte] of changes) frame[8 + (at % (frame.length - 8))] = byte
        const sent = frame.slice()
        const decoded = unlessMalformed(() => decodeRequest(frame, apisByKey))
        const exchange = decoded && traffic.requested(frame, decoded, peer)
        if (exchange === undefined) continue
        const body: unknown = response && decodeResponse(response.api, response.version, response.frame).body
        traffic.answered(exchange, body, response && [response.frame])
        expect(Buffer.compare(frame, sent)).toBe(0)
        pass(300)
        shown += 1
      }
      doctorFindings(mergeActivity([traffic.activity('all'), traffic.activity('recent')], nowMs()), new Map())
    }),
    { numRuns: 50 },
  )
  expect(shown).toBeGreaterThan(stepCount / 3)
})
