import { describe, expect, it } from 'vitest'
import { sourceFiles, type SourceFile } from '../helpers/project/source-files.ts'

const product = ['broker-core', 'src-main', 'src-renderer']
const everything = [...product, 'test']

/** Returns `path: lines` for each file with more lines. */
function longerThan(linesMax: number, files: readonly SourceFile[]): readonly string[] {
  return files.flatMap(({ path, text }) => {
    const lines = text.split('\n').length - 1
    return lines > linesMax ? [`${path}: ${lines}`] : []
  })
}

/** Returns `path:line: text` for each line that matches and is not excused. */
function linesMatching(
  files: readonly SourceFile[],
  pattern: RegExp,
  isExcused: (line: string, previous: string) => boolean = () => false,
) {
  const anyLine = new RegExp(pattern, `${pattern.flags}m`)
  return files.flatMap(file => {
    if (!anyLine.test(file.text)) return []
    const lines = file.text.split('\n')
    return lines.flatMap((line, index) =>
      pattern.test(line) && !isExcused(line, lines[index - 1] ?? '') ? [`${file.path}:${index + 1}: ${line.trim()}`] : [],
    )
  })
}

describe('text', () => {
  it('each source of the product has at most 500 lines, wire schemas aside', () => {
    const files = sourceFiles(product, /\.(ts|tsx|mjs|css)$/)
    const isSchema = (file: SourceFile) => /^broker-core\/kafka\/protocol\/(messages|persisted)\//.test(file.path)
    const others = files.filter(file => !isSchema(file))
    expect(longerThan(500, others)).toEqual([])
  })

  it('no test is longer than 500 lines', () => {
    expect(longerThan(500, sourceFiles(['test']))).toEqual([])
  })

  it('broker-core takes time, chance and timers from its ports', () => {
    const files = sourceFiles(['broker-core']).filter(file => !file.path.startsWith('broker-core/kafka/env/node/'))
    const pattern =
      /\b(Date\.now|new Date\(\)|Math\.random|setTimeout|setInterval|setImmediate|queueMicrotask|performance\.now)\b/
    const comment = (line: string) => /^\s*(\*|\/\/|\/\*)/.test(line)
    expect(linesMatching(files, pattern, comment)).toEqual([])
  })

  it('nothing is left open, skipped or focused', () => {
    const files = sourceFiles(everything).filter(file => !file.path.startsWith('test/tidy/'))
    expect(linesMatching(files, /\b(T[O]DO|FIX[M]E|X[X]X|H[A]CK)\b|not implemented/)).toEqual([])
    expect(linesMatching(files, /\b(it|test|describe)\.(only|todo)\b|\bx(it|describe)\(/)).toEqual([])
  })

  it('constants are declared one by one, not destructured from an array literal', () => {
    const files = sourceFiles(product, /\.(ts|tsx|mjs)$/)
    expect(linesMatching(files, /\b(const|let) \[[\w, ]+\](: [^=]+)? = \[(?!\.\.\.)([^[\]]*(\]( as const)?)?)$/)).toEqual([])
  })

  it('no literal is spread into a literal, which only keeps the formatter from breaking a line', () => {
    const files = sourceFiles(everything, /\.(ts|tsx|mjs)$/).filter(file => !file.path.startsWith('test/tidy/'))
    const spreadObject = /\.\.\.\{/
    const spreadList = /^\s*\.\.\.\[[^[\]]*\],$/
    expect([spreadObject, spreadList].flatMap(pattern => linesMatching(files, pattern))).toEqual([])
  })

  it('no merge has left its marks', () => {
    const files = sourceFiles([...everything, 'docs', 'README.md', 'CONTRIBUTING.md', 'CHANGELOG.md'], /\.(ts|tsx|mjs|css|md)$/)
    expect(linesMatching(files, /^(<{7}|>{7}) /)).toEqual([])
  })

  it('a check that is switched off has its reason beside it', () => {
    const pattern = /@ts-(ignore|nocheck|expect-error)|oxlint-disable|eslint-disable|: any\b(?! [a-z])|as any\b|<any>/
    const hasReason = (line: string, previous: string) =>
      / -- \S+|because|reason:/i.test(line) || /^\s*(\/\/|\*|\/\*)/.test(previous)
    const files = sourceFiles(everything).filter(file => !file.path.startsWith('test/tidy/'))
    const isProse = (line: string) => /^\s*(\*|\/\/|\/\*\*)/.test(line) && !/ts-|-disable/.test(line)
    expect(linesMatching(files, pattern, (line, previous) => isProse(line) || hasReason(line, previous))).toEqual([])
  })

  it('names no folder of a machine and no registry host', () => {
    const pattern = /(^|[^A-Za-z0-9_.])\/(work|farm|root|home\/[a-z]+)\/|registry[.]npmjs[.]org/
    expect(
      linesMatching(sourceFiles(everything, /\.(ts|tsx|mjs|css|html|md|json)$/), pattern, line => line.includes('new RegExp')),
    ).toEqual([])
  })
})
