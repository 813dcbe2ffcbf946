/** Why Kafka and its tools cannot be run here, in one sentence; undefined when they can. */
export function kafkaToolsMissing(): string | undefined

/** Runs one tool to its end. `text` is its standard output and error together. */
export function runTool(...args: string[]): Promise<{ readonly status: number; readonly text: string }>

/** Where Kafka's jars are. The first call fetches them. */
export function jarFolder(version?: string): string

/** Fetches the dependencies of a pom.xml into the folder `name` of the user's cache, and returns their class path. */
export function fetchJars(pom: string, name: string): Promise<string>

/** Whether the command can be started. */
export function hasProgram(name: string): boolean

/** Compiles one source file against Kafka's jars; `start` runs its class. */
export function compileJava(
  sourceFile: string,
  mainClass: string,
  version?: string,
): {
  /** With which `java` runs the class. */
  readonly javaArguments: readonly string[]
  start(...args: string[]): {
    until(what: string, holds: (lines: string[]) => boolean): Promise<void>
    readonly lines: string[]
    end(signal?: NodeJS.Signals): Promise<unknown>
  }
  remove(): void
}
