/** A store in a bucket of S3 or a compatible service. */

import { createHash } from 'node:crypto';
import type { Readable } from 'node:stream';
import {
  AbortMultipartUploadCommand,
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  GetObjectLockConfigurationCommand,
  HeadObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsCommand,
  ListObjectsV2Command,
  type ListObjectsV2Output,
  PutObjectCommand,
  type S3Client,
  type ServerSideEncryption,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import type { S3Settings, StoreAccess } from '@radondb/api/backup';
import { timeoutSignal } from '@radondb/runtime';
import { download } from './download.ts';
import { partBytesFor, sendParts } from './parts.ts';
import { IDLE_TIMEOUT_MS, Repeater } from './repeater.ts';
import { createS3Client } from './s3-client.ts';
import { s3Failure } from './s3-errors.ts';
import { signOnlyDigests } from './s3-unsigned-body.ts';
import {
  asFolder,
  type Chunks,
  isNotFound,
  type PutCall,
  type Store,
  type StoreCall,
  type StoredObject,
  StoreError,
  type StoreOptions,
} from './store.ts';
import { commit, consistsOf, type WrittenPart } from './written.ts';

/** S3 allows 10,000. The rest is a margin for an estimate that is too low. */
const PLANNED_PARTS = 9_000;
/** Some stores send nothing while they join thousands of parts. */
const COMPLETION_IDLE_FACTOR = 10;
const ABORT_MS = 5_000;

export async function openS3Store(
  settings: S3Settings,
  access: StoreAccess,
  options: StoreOptions,
): Promise<Store> {
  const idleMs = options.idleTimeoutMs ?? IDLE_TIMEOUT_MS;
  const usual = await createS3Client(settings, access, idleMs);
  if (options.signsOnlyDigests === true) signOnlyDigests(usual);
  const patient = await createS3Client(settings, access, idleMs * COMPLETION_IDLE_FACTOR);
  return new S3Store([usual, patient], settings, options);
}

type Page = Pick<ListObjectsV2Output, 'Contents' | 'CommonPrefixes'>;

class S3Store implements Store {
  readonly description: string;
  keepsVersions = false;
  readonly #client: S3Client;
  readonly #patientClient: S3Client;
  readonly #bucket: string;
  readonly #prefix: string;
  readonly #encryption: { ServerSideEncryption?: ServerSideEncryption; SSEKMSKeyId?: string };
  readonly #repeater: Repeater;

  constructor(clients: readonly [S3Client, S3Client], settings: S3Settings, options: StoreOptions) {
    const { bucket, kmsKeyId } = settings;
    const encryption = kmsKeyId === undefined ? settings.serverSideEncryption : 'aws:kms';
    [this.#client, this.#patientClient] = clients;
    this.#bucket = bucket;
    this.#prefix = asFolder(settings.prefix ?? '');
    this.#encryption = {
      ...(encryption !== undefined && { ServerSideEncryption: encryption as ServerSideEncryption }),
      ...(kmsKeyId !== undefined && { SSEKMSKeyId: kmsKeyId }),
    };
    this.#repeater = new Repeater(options);
    this.description = `s3://${bucket}/${this.#prefix}`.slice(0, -1);
  }

  async put(key: string, body: Uint8Array | Chunks, call: PutCall = {}): Promise<void> {
    if (body instanceof Uint8Array) return await this.#putWhole(key, body, call);
    const object = this.#object(key);
    const parts: CompletedPart[] = [];
    const upload: { id?: Promise<string | undefined> } = {};
    const partBytes = partBytesFor(call.maxBytes ?? 0, PLANNED_PARTS);
    const written: WrittenPart[] = [];
    const send = async (Body: Buffer, PartNumber: number, isLast: boolean): Promise<void> => {
      if (isLast && PartNumber === 1) return await this.#putWhole(key, Body, call);
      upload.id ??= this.#beginUpload(key, call);
      const part = { ...object, UploadId: await upload.id, PartNumber, ...withDigest(Body) };
      const { ETag } = await this.#request('write', key, call, (http) =>
        this.#client.send(new UploadPartCommand(part), http),
      );
      parts[PartNumber - 1] = { PartNumber, ETag };
      written[PartNumber - 1] = { bytes: Body.length, md5: part.ContentMD5 };
    };
    try {
      await sendParts(body, partBytes, send, call.buffers);
      if (upload.id === undefined) return;
      await this.#completeUpload(key, { id: await upload.id, parts, written }, call);
    } catch (error) {
      // If this fails too, discardUnfinished frees the parts later.
      const briefly = { signal: timeoutSignal(ABORT_MS) };
      await upload.id?.then((id) => this.#abortUpload(key, id, briefly)).catch(() => {});
      throw error;
    }
  }

  get(key: string, call: StoreCall = {}): Chunks {
    const failure = (cause: unknown): StoreError =>
      s3Failure(`read ${this.description}/${key}`, cause);
    return download(
      async (from) => {
        const rest = from?.offset
          ? { Range: `bytes=${from.offset}-`, IfMatch: from.version || undefined }
          : {};
        const response = await this.#request('read', key, call, (http) =>
          this.#client.send(new GetObjectCommand({ ...this.#object(key), ...rest }), http),
        );
        const body = response.Body as Readable;
        if (from?.offset && response.$metadata.httpStatusCode !== 206 && !response.ContentRange) {
          body.destroy();
          throw failure(new Error('The store ignored the range of a resumed download'));
        }
        return { body, bytes: response.ContentLength, version: response.ETag ?? '' };
      },
      failure,
      call.signal,
    );
  }

  async *list(
    folder: string,
    call: StoreCall & { readonly startAfter?: string | undefined } = {},
  ): AsyncIterable<StoredObject> {
    const { startAfter = '' } = call;
    const from = startAfter === '' ? {} : { StartAfter: this.#prefix + startAfter };
    for await (const page of this.#pages(folder, from, call)) {
      for (const { Key = '', Size = 0, LastModified } of page.Contents ?? []) {
        // Web consoles create an empty object for each folder.
        if (Key.endsWith('/')) continue;
        const key = Key.slice(this.#prefix.length);
        // A store without ListObjectsV2 ignores StartAfter.
        if (key > startAfter) yield { key, bytes: Size, modifiedMs: LastModified?.getTime() ?? 0 };
      }
    }
  }

  async folders(folder: string, call: StoreCall = {}): Promise<readonly string[]> {
    const names: string[] = [];
    for await (const page of this.#pages(folder, { Delimiter: '/' }, call)) {
      for (const { Prefix = '' } of page.CommonPrefixes ?? []) {
        names.push(Prefix.slice(this.#prefix.length + folder.length, -1));
      }
    }
    return names;
  }

  /** One request for each object, because some stores reject the checksum of DeleteObjects. */
  async delete(key: string, call: StoreCall = {}): Promise<void> {
    try {
      const { DeleteMarker, VersionId } = await this.#request('delete', key, call, (http) =>
        this.#client.send(new DeleteObjectCommand(this.#object(key)), http),
      );
      // While versioning is suspended, the marker replaces the object.
      this.keepsVersions = DeleteMarker === true && VersionId !== 'null';
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }

  async discardUnfinished(key: string, call: StoreCall = {}): Promise<void> {
    const { Bucket, Key } = this.#object(key);
    const { Uploads = [] } = await this.#request('list the uploads of', key, call, (http) =>
      this.#client.send(new ListMultipartUploadsCommand({ Bucket, Prefix: Key }), http),
    );
    for (const upload of Uploads) {
      if (upload.Key === Key) await this.#abortUpload(key, upload.UploadId, call);
    }
  }

  /** The permission is optional, and many compatible stores lack the request. */
  async lockDays({ signal }: StoreCall): Promise<number | undefined> {
    const command = new GetObjectLockConfigurationCommand({ Bucket: this.#bucket });
    const answer = await this.#client
      .send(command, signal && { abortSignal: signal })
      .catch(() => null);
    const { Days, Years = 0 } = answer?.ObjectLockConfiguration?.Rule?.DefaultRetention ?? {};
    return Days || Years * 365 || undefined;
  }

  close(): void {
    this.#client.destroy();
    this.#patientClient.destroy();
  }

  #object(key: string): { Bucket: string; Key: string } {
    return { Bucket: this.#bucket, Key: this.#prefix + key };
  }

  async #putWhole(key: string, body: Uint8Array, call: StoreCall): Promise<void> {
    const input = { ...this.#object(key), ...this.#encryption, ...withDigest(body) };
    await this.#commit(key, [{ bytes: body.length, md5: input.ContentMD5 }], call, (http) =>
      this.#client.send(new PutObjectCommand(input), http),
    );
  }

  async #beginUpload(key: string, call: StoreCall): Promise<string | undefined> {
    const input = { ...this.#object(key), ...this.#encryption };
    const { UploadId } = await this.#request('write', key, call, (http) =>
      this.#client.send(new CreateMultipartUploadCommand(input), http),
    );
    return UploadId;
  }

  /** Most stores forget a completed upload, so a repetition after a lost answer is refused. */
  async #completeUpload(
    key: string,
    {
      id,
      parts,
      written,
    }: { id: string | undefined; parts: CompletedPart[]; written: WrittenPart[] },
    call: StoreCall,
  ): Promise<void> {
    const object = this.#object(key);
    const whole = { ...object, UploadId: id, MultipartUpload: { Parts: parts } };
    const bytes = written.reduce((sum, part) => sum + part.bytes, 0);
    let mayBeComplete = false;
    await this.#commit(key, written, call, async (http) => {
      const client = mayBeComplete ? this.#patientClient : this.#client;
      try {
        await client.send(new CompleteMultipartUploadCommand(whole), http);
      } catch (error) {
        const isGone = error instanceof Error && error.name === 'NoSuchUpload';
        mayBeComplete ||= !isGone;
        if (!isGone || !mayBeComplete) throw error;
        const head = await this.#client.send(new HeadObjectCommand(object), http).catch(() => null);
        if (head?.ContentLength !== bytes) throw error;
      }
    });
  }

  async #commit(
    key: string,
    parts: readonly WrittenPart[],
    call: StoreCall,
    send: (http: { abortSignal?: AbortSignal }) => Promise<unknown>,
  ): Promise<void> {
    await commit(
      (onAttempt) =>
        this.#request('write', key, call, (http) => {
          onAttempt();
          return send(http);
        }),
      () => consistsOf(this.get(key, call), parts),
    );
  }

  async #abortUpload(key: string, UploadId: string | undefined, call: StoreCall): Promise<void> {
    await this.#request('abort the upload of', key, call, (http) =>
      this.#client.send(new AbortMultipartUploadCommand({ ...this.#object(key), UploadId }), http),
    );
  }

  /** A store without ListObjectsV2 answers it as ListObjects, and sends no continuation token. */
  async *#pages(
    folder: string,
    { StartAfter, Delimiter }: { readonly StartAfter?: string; readonly Delimiter?: string },
    call: StoreCall,
  ): AsyncIterable<Page> {
    const where = { Bucket: this.#bucket, Prefix: this.#prefix + folder, Delimiter };
    const requireProgress = (from: string | undefined, next: string | undefined): string => {
      if (next && next !== from) return next;
      const problem = `Cannot list ${this.description}/${folder}: the store does not continue a truncated listing`;
      throw new StoreError('STORE_MISCONFIGURED', problem);
    };
    for (let token: string | undefined; ;) {
      const input = { ...where, StartAfter, ContinuationToken: token };
      const page = await this.#request('list', folder, call, (http) =>
        this.#client.send(new ListObjectsV2Command(input), http),
      );
      if (page.IsTruncated === true && !page.NextContinuationToken && token === undefined) break;
      yield page;
      if (page.IsTruncated !== true) return;
      token = requireProgress(token, page.NextContinuationToken);
    }
    for (let marker = StartAfter; ;) {
      const input = { ...where, Marker: marker };
      const page = await this.#request('list', folder, call, (http) =>
        this.#client.send(new ListObjectsCommand(input), http),
      );
      yield page;
      if (page.IsTruncated !== true) return;
      marker = requireProgress(marker, page.NextMarker || page.Contents?.at(-1)?.Key);
    }
  }

  /** Sends one request, and repeats it while the cause of its failure may pass. */
  async #request<T>(
    verb: string,
    key: string,
    { signal }: StoreCall,
    send: (http: { abortSignal?: AbortSignal }) => Promise<T>,
  ): Promise<T> {
    return await this.#repeater.run(
      () => send(signal === undefined ? {} : { abortSignal: signal }),
      (cause) => s3Failure(`${verb} ${this.description}/${key}`, cause),
      signal,
    );
  }
}

function withDigest(Body: Uint8Array): { Body: Uint8Array; ContentMD5: string } {
  return { Body, ContentMD5: createHash('md5').update(Body).digest('base64') };
}
