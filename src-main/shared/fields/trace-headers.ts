// Reads trace ids from record headers, in three formats: W3C (`traceparent`), Zipkin (B3) and Jaeger (`uber-trace-id`).
import type { RecordRow } from '../../contract/views/records.ts'

// Each pattern captures the trace id.
/** `00-TRACE-SPAN-FLAGS` */
const traceparent = /^[0-9a-f]{2}-([0-9a-f]{32})-[0-9a-f]{16}-/i
/** `TRACE-SPAN`, optionally followed by `-SAMPLED-PARENT` */
const b3 = /^([0-9a-f]{16}|[0-9a-f]{32})-[0-9a-f]{16}(?:-[01d])?(?:-[0-9a-f]{16})?$/i
/** `TRACE:SPAN:PARENT:FLAGS` */
const jaeger = /^([0-9a-f]{1,32}):[0-9a-f]{1,16}:[0-9a-f]{1,16}:[0-9a-f]{1,2}$/i

/** Extracts the trace id from a tracing header. Returns undefined for other headers. */
export function parseTraceId(name: string, text: string): string | undefined {
  switch (name.toLowerCase()) {
    case 'traceparent':
      return traceparent.exec(text)?.[1]
    case 'b3':
      return b3.exec(text)?.[1]
    case 'uber-trace-id':
      return jaeger.exec(text)?.[1]
    case 'x-b3-traceid':
      return text === '' ? undefined : text
    default:
      return undefined
  }
}

/** Returns the trace id in the first tracing header of a row. */
export const findTraceId = ({ headers }: Pick<RecordRow, 'headers'>): string | undefined =>
  headers.flatMap(({ name, value }) => parseTraceId(name, value?.text ?? '') ?? [])[0]

/** The headers with which tracers propagate a trace. Baggage is not among them, because it holds the application's own data. */
const traceHeaderNames = [
  // W3C, also as the CloudEvents extension
  /^(ce[-_])?trace(parent|state)$/,
  // Zipkin
  /^(b3|x-b3-(traceid|spanid|parentspanid|sampled|flags))$/,
  // Jaeger and OpenTracing
  /^(uber-trace-id|jaeger-debug-id|ot-tracer-(traceid|spanid|sampled))$/,
  /^x-datadog-(trace-id|parent-id|sampling-priority|origin|tags)$/,
  /^(x-amzn-trace-id|x-cloud-trace-context|grpc-trace-bin|sentry-trace|newrelic|elastic-?apm-?traceparent|sw8(-x)?)$/,
]

export const isTraceHeader = (name: string): boolean => traceHeaderNames.some(pattern => pattern.test(name.toLowerCase()))
