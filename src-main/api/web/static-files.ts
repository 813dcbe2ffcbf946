import { readFile } from 'node:fs/promises'
import { extname, join } from 'node:path'

const contentTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.mjs': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  // The manual links to the OpenAPI description. As plain text, browsers show it instead of downloading it.
  '.yaml': 'text/plain; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
  '.woff': 'font/woff',
  '.ttf': 'font/ttf',
  '.wasm': 'application/wasm',
}

export interface StaticFile {
  readonly bytes: Buffer<ArrayBuffer>
  readonly contentType: string
  /** True for built files, whose names contain a hash, so their content never changes. */
  readonly immutable: boolean
}

/**
 * Returns the file for a URL path, or undefined. Serves only names that a build can produce: no dot segments, no backslashes, no
 * unknown file types, nothing outside `root`.
 */
export async function readStaticFile(root: string, pathname: string): Promise<StaticFile | undefined> {
  const relative = pathname === '/' ? 'index.html' : safeRelativePath(pathname)
  const contentType = relative === undefined ? undefined : contentTypes[extname(relative)]
  if (relative === undefined || contentType === undefined) return undefined
  try {
    const bytes = await readFile(join(root, relative))
    return { bytes, contentType, immutable: relative.startsWith('assets/') }
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'EISDIR' || code === 'ENOTDIR') return undefined
    throw error
  }
}

/** Returns the path without its leading slash, or undefined if a segment is empty, starts with a dot or has an unusual character. */
export function safeRelativePath(pathname: string): string | undefined {
  const parts = pathname.split('/').slice(1)
  const isPlain = parts.every(part => /^[A-Za-z0-9_@~+-][A-Za-z0-9._@~+-]*$/.test(part))
  return pathname.startsWith('/') && isPlain ? parts.join('/') : undefined
}

/**
 * Headers of every page and file, in the desktop window and in browsers. Inline styles are allowed because Monaco and the
 * component library need them; inline scripts are not. `webSocketUrl` is where the UI connects to when it runs in a browser.
 */
export function pageHeaders(webSocketUrl: string | undefined): Readonly<Record<string, string>> {
  const policy = [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self' 'unsafe-inline'",
    "img-src 'self' data:",
    "font-src 'self'",
    `connect-src 'self'${webSocketUrl === undefined ? '' : ` ${webSocketUrl}`}`,
    "worker-src 'self' blob:",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "object-src 'none'",
  ]
  return {
    'Content-Security-Policy': policy.join('; '),
    'X-Content-Type-Options': 'nosniff',
    'X-Frame-Options': 'DENY',
    'Referrer-Policy': 'no-referrer',
    'Cross-Origin-Opener-Policy': 'same-origin',
    'Cross-Origin-Resource-Policy': 'same-origin',
    'Permissions-Policy': 'camera=(), microphone=(), geolocation=(), usb=(), serial=(), hid=()',
  }
}
