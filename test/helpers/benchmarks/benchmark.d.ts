/** Values by their label, which ends with the unit. */
export type Figures = Record<string, number>

/** What a part returns: rows by their label. A row is one number, or numbers by their column, as in `{ JSON: 1.3, Avro: 1.5 }`. */
export type Table = Record<string, number | Figures>

export interface Cluster {
  readonly bootstrap: string
  /** The URL of the schema registry, if `args` has `--registry-port`. */
  readonly registry?: string
  processIds(): number[]
  /** Of all its processes and their children. */
  cpuSeconds(): number
  residentMb(): number
  /** Only if each broker has its own process. */
  stopBroker(id: number, signal: NodeJS.Signals): Promise<void>
  startBroker(id: number): Promise<void>
}

/** One run of a benchmark on one side: this checkout, another release, or Apache Kafka. */
export interface Run {
  readonly isKafka: boolean
  /** The built release whose programs are started. */
  readonly checkout: string
  readonly options: Readonly<Record<string, unknown>>
  /** A temporary directory that all sides share. */
  readonly scratch: string
  /** Applies `--scale` to a count or a duration. The result is a whole number, and at least `minimum`. */
  scale(size: number, minimum?: number): number
  /** Registers a cleanup for the end of this side's run. The last one runs first. */
  defer(cleanUp: () => unknown): void
  /** Starts this side's three brokers until the run ends. Ours share one process unless `isSeparate` is set. */
  startCluster(options?: {
    isSeparate?: boolean
    properties?: Record<string, string | number>
    args?: string[]
  }): Promise<Cluster>
}
