import { expect, it } from 'vitest'
import { isTraceHeader, parseTraceId } from '../../../src-main/shared/fields/trace-headers.ts'

const trace = '4bf92f3577b34da6a3ce929d0e0e4736'

it.each([
  ['traceparent', `00-${trace}-00f067aa0ba902b7-01`, trace],
  ['Traceparent', `00-${trace}-00f067aa0ba902b7-01`, trace],
  ['b3', `${trace}-00f067aa0ba902b7-1-05e3ac9a4f6e3b90`, trace],
  ['b3', '0', undefined],
  ['X-B3-TraceId', 'a3ce929d0e0e4736', 'a3ce929d0e0e4736'],
  ['uber-trace-id', 'a3ce929d0e0e4736:b7:0:1', 'a3ce929d0e0e4736'],
  ['correlation-id', 'c-77', undefined],
])('finds the trace in %s: %s', (name, text, expected) => expect(parseTraceId(name, text)).toBe(expected))

it('tells the headers of tracers from those of the application', () => {
  const tracing = [
    'traceparent',
    'b3',
    'X-B3-SpanId',
    'x-b3-parentspanid',
    'uber-trace-id',
    'tracestate',
    'ce_traceparent',
    'X-B3-Sampled',
    'x-datadog-trace-id',
    'X-Amzn-Trace-Id',
  ]
  const others = ['baggage', 'correlation-id', 'kafka_dlt-exception-stacktrace', 'b3x', 'ce_id', '']
  expect([...tracing, ...others].filter(isTraceHeader)).toEqual(tracing)
})
