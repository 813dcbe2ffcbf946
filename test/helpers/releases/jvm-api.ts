import { run } from './programs.ts'

/** Lists the public types and members of a jar, one signature each, and the defaults of its annotations. */
export async function readJvmApi(jar: string): Promise<string[]> {
  const files = (await run('jar', ['--list', '--file', jar])).split(/\r?\n/).filter(file => file.endsWith('.class'))
  const types = files.map(file => file.replace('.class', '').replaceAll('/', '.'))
  const listing = await run('javap', ['-protected', '-verbose', '-classpath', jar, ...types])
  return listing
    .replaceAll('\r', '')
    .split(/^Classfile /m)
    .flatMap(readType)
}

function readType(listing: string): string[] {
  const [declaration, type] = /^public .*?(?:class|interface) ([\w.$]+).*$/m.exec(listing) ?? []
  if (declaration === undefined) return []
  const members = [...listing.matchAll(/^ {2}((?:public|protected) .*);\n((?: {4}.*\n)*)/gm)]
  return [
    declaration,
    ...members.map(([, signature, details = '']) => {
      const defaultValue = /default_value: .*\n\s*(.*)/.exec(details)?.[1]
      return `${type}: ${signature}${defaultValue === undefined ? '' : ` default ${defaultValue}`}`
    }),
  ]
}
