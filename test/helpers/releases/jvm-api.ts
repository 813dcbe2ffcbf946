import type { Fact } from './breaks.ts'
import { run } from './programs.ts'

/** Lists the public types and members of a jar with their signatures, and the defaults of its annotations. */
export async function readJvmApi(jar: string): Promise<Fact[]> {
  const files = (await run('jar', ['--list', '--file', jar])).split(/\r?\n/).filter(file => file.endsWith('.class'))
  const types = files.map(file => file.replace('.class', '').replaceAll('/', '.'))
  const listing = await run('javap', ['-protected', '-verbose', '-classpath', jar, ...types])
  return listing
    .replaceAll('\r', '')
    .split(/^Classfile /m)
    .flatMap(readType)
}

function readType(listing: string): Fact[] {
  const [declaration, type = ''] = /^public .*?(?:class|interface) ([\w.$]+).*$/m.exec(listing) ?? []
  if (declaration === undefined) return []
  const path = type.replace(/.*\./, '').replaceAll('$', ' ')
  const members = [...listing.matchAll(/^ {2}((?:public|protected) .*);\n((?: {4}.*\n)*)/gm)]
  return [
    `${path}: has the declaration ${declaration}`,
    ...members.flatMap(([, signature = '', details = '']) => {
      const member = `${path} ${/\w+(?=\(|$)/.exec(signature)?.[0]}`
      const defaultValue = /default_value: .*\n\s*(.*)/.exec(details)?.[1]
      return [
        `${member}: has the signature ${signature}`,
        ...(defaultValue === undefined ? [] : [`${member}: defaults to ${defaultValue}`]),
      ]
    }),
  ]
}
