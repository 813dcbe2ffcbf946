// What the UI and the CLI get to see of a Kafka Connect cluster.
export interface ConnectCluster {
  readonly url: string
  /** The version of the worker that responded. */
  readonly version: string
  /** The Kafka cluster that the workers use, which may differ from the connection's. */
  readonly kafkaClusterId: string | null
  /** Sorted by name. */
  readonly connectors: readonly ConnectorSummary[]
}

/** A connector or one of its tasks, on a worker. */
export interface ConnectInstance {
  /** `RUNNING`, `PAUSED`, `STOPPED`, `FAILED`, `RESTARTING` or `UNASSIGNED`. */
  readonly state: string
  /** `host:port`. */
  readonly worker: string | null
  /** The innermost exception, in one line; null unless it has failed. */
  readonly cause: string | null
}

export interface ConnectTask extends ConnectInstance {
  readonly task: number
}

export interface ConnectorSummary extends ConnectInstance {
  readonly name: string
  /** `source`, `sink` or `unknown`. */
  readonly type: string
  readonly className: string
  readonly tasks: readonly ConnectTask[]
  /** The topics listed in its configuration. */
  readonly topics: readonly string[]
  /** Instead of `topics`: the pattern of a sink, or the prefix of a source. */
  readonly topicPattern: string | null
  /** The consumer group of a sink. */
  readonly group: string | null
}

export interface ConnectorDetail extends ConnectorSummary {
  /** Secrets have the value `[hidden]`. */
  readonly config: Readonly<Record<string, string>>
  /** The topics that the connector has used. Empty if topic tracking is off. */
  readonly activeTopics: readonly string[]
  /** Stack traces of failures, with secrets removed. A null `task` means the connector itself. */
  readonly traces: readonly { readonly task: number | null; readonly trace: string }[]
}

export interface ConnectorPlugin {
  readonly className: string
  readonly type: string
  readonly version: string | null
}

/** The result of validating a configuration: every setting of the plugin, with its errors. */
export interface ConfigCheck {
  readonly fields: readonly ConnectorField[]
}

export interface ConnectorField {
  readonly name: string
  /** `STRING`, `INT`, `BOOLEAN`, `LIST`, `CLASS`, `PASSWORD`, … */
  readonly type: string
  readonly group: string | null
  readonly isRequired: boolean
  readonly isImportant: boolean
  /** False if other settings make it irrelevant. */
  readonly isVisible: boolean
  readonly defaultValue: string | null
  readonly documentation: string
  readonly recommended: readonly string[]
  readonly errors: readonly string[]
}

/** Both fields are JSON objects kept as text, so that large numbers lose no digits. Their shape depends on the source connector. */
export interface ConnectorOffset {
  readonly partition: string
  readonly offset: string
}

export type ConnectorConfig = Readonly<Record<string, string>>
