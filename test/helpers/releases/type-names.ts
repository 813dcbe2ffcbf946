import { join } from 'node:path'
import { API, type Checker, SignatureKind, SymbolFlags, type Type } from 'typescript/unstable/sync'
import type { Fact } from './breaks.ts'

const entryFolders = ['src-main/library/test-cluster', 'src-main/library/client']

interface Walk {
  readonly checker: Checker
  readonly isDocumented: (name: string) => boolean
}

interface Position {
  readonly path: readonly string[]
  readonly isInput: boolean
  /** The types that lead here, which ends the walk through a recursive one. */
  readonly parents: readonly Type[]
}

/**
 * Lists the package's exports, and the members, options and literal values that users reach through them, such as
 * `startCluster faults add delay`. A path has only documented names, so the name of a type in between may change.
 */
export function listTypeNames(checkout: string, isDocumented: (name: string) => boolean): Fact[] {
  const api = new API({ cwd: checkout })
  try {
    const facts = entryFolders.flatMap(folder => {
      const config = join(checkout, folder, 'tsconfig.declarations.json')
      const project = api.updateSnapshot({ openProjects: [config] }).getProject(config)
      const entry = project?.program.getSourceFile(join(checkout, folder, 'index.ts'))
      const module = entry && project?.checker.getSymbolAtLocation(entry)
      if (project === undefined || module === undefined) throw new Error(`TypeScript cannot load ${config}`)
      const { checker } = project
      return checker
        .getExportsOfModule(module)
        .filter(({ name }) => isDocumented(name))
        .flatMap(exported => {
          const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
          const type =
            symbol.flags & SymbolFlags.Value ? checker.getTypeOfSymbol(symbol) : checker.getDeclaredTypeOfSymbol(symbol)
          return [
            exported.name,
            ...listMembers({ checker, isDocumented }, type, { path: [exported.name], isInput: false, parents: [] }),
          ]
        })
    })
    return [...new Set(facts)].sort()
  } finally {
    api.close()
  }
}

function listMembers(walk: Walk, type: Type | undefined, position: Position): Fact[] {
  if (type === undefined || position.parents.includes(type)) return []
  const { checker, isDocumented } = walk
  const { path, isInput } = position
  const describe = (name: string) => `${[...path, name].join(' ')}: ${isInput ? 'works as an input' : 'comes in a result'}`
  const descend = (inner: Type | undefined, change: Partial<Position> = {}) =>
    listMembers(walk, inner, { ...position, parents: [...position.parents, type], ...change })

  if (type.isStringLiteralType()) return /^\S+$/.test(type.value) && isDocumented(type.value) ? [describe(type.value)] : []
  if (type.isUnionType() || type.isIntersectionType()) return type.getTypes().flatMap(it => descend(it))
  if (!type.isObjectType()) return []
  // Of an array or a promise, only the contents are ours.
  if (checker.isTupleType(type) || type.getSymbol()?.declarations.some(isFromDependency))
    return type.isTypeReference() ? checker.getTypeArguments(type).flatMap(it => descend(it)) : []
  const signatures = [SignatureKind.Call, SignatureKind.Construct].flatMap(kind => checker.getSignaturesOfType(type, kind))
  const properties = checker.getPropertiesOfType(type).filter(({ name }) => name !== 'prototype' && isDocumented(name))
  return [
    ...signatures.flatMap(signature => [
      ...signature.getParameters().flatMap(it => descend(checker.getTypeOfSymbol(it), { isInput: !isInput })),
      ...descend(checker.getReturnTypeOfSignature(signature)),
    ]),
    ...properties.flatMap(it => [describe(it.name), ...descend(checker.getTypeOfSymbol(it), { path: [...path, it.name] })]),
  ]
}

const isFromDependency = ({ path }: { readonly path: string }): boolean => path.includes('/node_modules/')
