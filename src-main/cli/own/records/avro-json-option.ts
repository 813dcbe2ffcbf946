import { FailureError } from '../../../contract/failure.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { inputLines } from '../../shell/input-lines.ts'
import type { CommandIo } from '../../shell/io.ts'
import { oneOf } from '../../shell/options.ts'

export const avroJsonOption = oneOf(['yes', 'no'] as const, "whether the input is in Avro's JSON encoding (default: detected)")

export const avroJsonAdvice =
  'Add --avro-json yes if a tool such as kafka-avro-console-consumer or kcat printed the input, or --avro-json no if it is plain JSON.'

interface NotationContext {
  readonly io: CommandIo
  readonly given: { readonly 'avro-json': 'yes' | 'no' | undefined; readonly json: boolean }
}

export const isAmbiguousNotation = (error: unknown): error is FailureError =>
  error instanceof FailureError && error.failure.reason === 'AMBIGUOUS_NOTATION'

/** Calls `write` with the option's value. If the notation is ambiguous, which is found before any record is sent, a terminal prompts for it. */
export async function withNotation<Result>(
  { io, given }: NotationContext,
  write: (isAvroJson: boolean | undefined) => Promise<Result>,
): Promise<Result> {
  try {
    return await write(given['avro-json'] === undefined ? undefined : given['avro-json'] === 'yes')
  } catch (error) {
    if (!isAmbiguousNotation(error) || !io.isInteractive || given.json) throw error
    io.printError(`Note: ${withoutControls(error.failure.message)}.`)
    await io.write('Is the input in Avro’s JSON encoding, as kafka-avro-console-consumer and kcat print it? (y/n) ')
    const { value } = await inputLines(io.input, io.signal).next()
    const response = typeof value === 'string' ? value.trim().toLowerCase() : ''
    if (!/^(?:y|yes|n|no)$/.test(response)) throw new CommandFailure('Nothing was written.', undefined, [avroJsonAdvice])
    return await write(response.startsWith('y'))
  }
}
