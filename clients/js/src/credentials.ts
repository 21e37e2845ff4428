import { X509Certificate, createPrivateKey } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { type PeerCertificate, checkServerIdentity } from 'node:tls';
import { type ChannelCredentials, type ChannelOptions, Metadata, credentials as grpcCredentials } from '@grpc/grpc-js';

/** Files with which connections are encrypted, in PEM. They are read again for each connection. */
export interface TlsOptions {
  /** The certificate authorities of the daemons; by default those of Node.js. */
  readonly caFile?: string;
  /** The certificate of this application, with its key in `keyFile`. */
  readonly certFile?: string;
  readonly keyFile?: string;
  /** The name that the certificates of the daemons must have, if it is not the host name of the address. */
  readonly serverName?: string;
}

/** The arguments from which another thread creates the same credentials. @internal */
export type CredentialOptions = ConstructorParameters<typeof Credentials>;

/** The credentials that the client presents to daemons, and the authorities by which it verifies them. */
export class Credentials {
  readonly #tls: TlsOptions | undefined;
  readonly #token: string | undefined;
  readonly #tokenFile: string | undefined;

  constructor(tls: TlsOptions | undefined, token: string | undefined, tokenFile: string | undefined) {
    this.#tls = tls;
    this.#token = token;
    this.#tokenFile = tokenFile;
  }

  /** @internal */
  get options(): CredentialOptions {
    const { caFile, certFile, keyFile, serverName } = this.#tls ?? {};
    return [this.#tls && ({ caFile, certFile, keyFile, serverName } as TlsOptions), this.#token, this.#tokenFile];
  }

  /** Whether a refused token may be replaced by another one. */
  get canChange(): boolean {
    return this.#tokenFile !== undefined;
  }

  /** Returns the credentials of a new connection to `host:port`, and the options that they need. */
  async ofChannel(address: string): Promise<[ChannelCredentials, ChannelOptions]> {
    if (this.#tls === undefined) {
      return [grpcCredentials.createInsecure(), {}];
    }
    const { caFile, certFile, keyFile, serverName } = this.#tls;
    const [ca, key, cert] = await Promise.all([
      readPem('caFile', caFile, 'CERTIFICATE'),
      readPem('keyFile', keyFile, 'PRIVATE KEY'),
      readPem('certFile', certFile, 'CERTIFICATE'),
    ]);
    const chain = cert && key ? withOwnFirst(cert, key.join('')) : cert;
    const name = serverName ?? address.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
    const isAddress = isIP(name) !== 0;
    const verify = { checkServerIdentity: (_: string, peer: PeerCertificate) => checkServerIdentity(name, peer) };
    return [
      grpcCredentials.createSsl(joined(ca), joined(key), joined(chain), isAddress ? verify : {}),
      {
        ...(serverName !== undefined && { 'grpc.ssl_target_name_override': name, 'grpc.default_authority': name }),
        // The gRPC library always sends a server name, and Node.js refuses an IP address as one.
        ...(isAddress && { 'grpc.ssl_target_name_override': 'nexusd.invalid' }),
      },
    ];
  }

  /** A token file is small, and calls are few, so it is read each time. */
  async token(): Promise<string | undefined> {
    return (this.#tokenFile === undefined ? this.#token : await readText('tokenFile', this.#tokenFile))?.trim();
  }

  /** Returns the metadata of a new call. */
  async ofCall(): Promise<Metadata> {
    const metadata = new Metadata();
    const token = await this.token();
    if (token !== undefined) {
      // The error of the gRPC library would quote the token.
      const position = token.search(/[^ -~]/);
      if (position >= 0) {
        throw new Error(`the token has a character other than visible ASCII at position ${position + 1}; copy it again`);
      }
      metadata.set('authorization', `Bearer ${token}`);
    }
    return metadata;
  }
}

/** Reads UTF-8, or UTF-16 with a byte order mark. Errors name the option, because its value may be a secret by mistake. */
async function readText(option: string, file: string): Promise<string> {
  const bytes = await readFile(file).catch(({ code }: NodeJS.ErrnoException) => {
    const message = `${option} cannot be read (${code}); it must be the path of a file, not its content`;
    throw Object.assign(new Error(message), { code });
  });
  const mark = bytes.toString('hex', 0, 2);
  return new TextDecoder(mark === 'fffe' ? 'utf-16le' : mark === 'feff' ? 'utf-16be' : 'utf-8').decode(bytes);
}

/** Returns the blocks of a kind in a file, without the indentation that OpenSSL refuses. */
async function readPem(option: string, file: string | undefined, kind: string): Promise<string[] | undefined> {
  if (file === undefined) {
    return undefined;
  }
  const text = await readText(option, file);
  if (kind === 'PRIVATE KEY' && /BEGIN ENCRYPTED|4,ENCRYPTED/.test(text)) {
    throw new Error(`${option} '${file}' has an encrypted key; write it without a password (openssl pkey)`);
  }
  const blocks = [...text.matchAll(new RegExp(`-----BEGIN ([A-Z0-9 ]*${kind})-----([^-]*)-----END \\1-----`, 'g'))];
  if (blocks.length === 0) {
    throw new Error(`${option} '${file}' has no ${kind.toLowerCase()} in PEM; convert DER or PKCS#12 with openssl`);
  }
  return blocks.map(([, label, body = '']) => {
    const lines = body.replace(/\s|\\[rn]/g, '').replace(/.{1,64}/g, '$&\n');
    return `-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`;
  });
}

function withOwnFirst(certificates: string[], key: string): string[] {
  const own = certificates.find((one) => new X509Certificate(one).checkPrivateKey(createPrivateKey(key)));
  if (own === undefined) {
    throw new Error('keyFile is not the key of a certificate in certFile');
  }
  return [own, ...certificates.filter((one) => one !== own)];
}

function joined(blocks: string[] | undefined): Buffer | null {
  return blocks === undefined ? null : Buffer.from(blocks.join(''));
}
