/** The names that libraries and standards give to headers. Each is listed in full, because a prefix could be followed by anything. */
const standardHeaders = [
  // Tracing.
  'traceparent|tracestate|baggage|b3|x-b3-(?:traceid|spanid|parentspanid|sampled|flags)|uber-trace-id',
  'x-datadog-(?:trace-id|parent-id|sampling-priority|origin|tags)|dd-pathway-ctx(?:-base64)?|x-(?:request|correlation)-id',
  // CloudEvents.
  'content-type|ce[_-](?:id|source|specversion|type|datacontenttype|dataschema|subject|time|partitionkey|traceparent)',
  // Spring.
  'contentType|__(?:Key_)?(?:Content|Key)?TypeId__|spring_json_header_types|target-protocol|springDeserializerException(?:Key|Value)',
  'kafka_(?:correlationId|replyTopic|replyPartition|deliveryAttempt)|retry_topic-(?:attempts|(?:backoff|original)-timestamp)',
  'kafka_(?:dlt-)?(?:key-)?exception-(?:fqcn|cause-fqcn|message|stacktrace)',
  'kafka_(?:dlt-)?original-(?:topic|partition|offset|timestamp|timestamp-type|consumer-group)',
  'x-(?:original-(?:topic|partition|offset|timestamp|timestamp-type)|exception-(?:fqcn|message|stacktrace))',
  // SmallRye.
  '(?:dead-letter|delayed-retry)-(?:topic|partition|offset|reason|cause|(?:exception|cause)-class-name)',
  'delayed-retry-(?:count|(?:original|first-processing)-timestamp)',
  // Share groups, Kafka Connect and Kafka Streams.
  String.raw`__dlq\.errors\.(?:topic|partition|offset|group|delivery\.count|message)`,
  String.raw`__connect\.errors\.(?:topic|partition|offset|connector\.name|task\.id|stage|class\.name)`,
  String.raw`__connect\.errors\.exception\.(?:class\.name|message|stacktrace)`,
  String.raw`__streams\.errors\.(?:exception|stacktrace|message|topic|partition|offset)`,
  String.raw`__debezium\.(?:newkey|oldkey|context\.(?:connectorLogicalName|taskId|connectorName|runId))`,
]
const standardHeaderPattern = new RegExp(`^(?:${standardHeaders.join('|')})$`, 'i')

export const isStandardHeader = (name: string): boolean => standardHeaderPattern.test(name)
