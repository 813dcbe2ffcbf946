import type { Session } from './recorder/session.ts'

export interface Application {
  readonly name: string
  readonly needsJvm?: boolean
  /** For an application that uses several clusters. Each gets its own recording. */
  readonly clusters?: readonly string[]
  /** The configuration of the topic `orders`. */
  readonly orderConfigs?: Readonly<Record<string, string>>
  /** Runs the application while it is being recorded. Rejects if it does not behave as expected. */
  run(session: Session): Promise<void>
}

export interface BrokenApplication extends Application {
  /** The public bug report that the application was rebuilt from. */
  readonly report: string
  readonly cause: string
  /** Matches the id, the headline and the details of a finding that states the cause. */
  readonly explainedBy: RegExp
  /** The ids of findings that are true of this application, but describe only a consequence. */
  readonly symptoms?: readonly string[]
  /** Set if the diagnosis is known not to find the cause. It must still not report a wrong one. */
  readonly knownMiss?: string
}

export const recordingNames = ({ name, clusters }: Application): string[] => clusters?.map(it => `${name}-${it}`) ?? [name]
