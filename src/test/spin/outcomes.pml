/*
 * One tracked job on two servers, of which one may be killed and return with its disk. docs/internals/tracked-jobs.md explains the protocol,
 * and scripts/nexusd-model checks this model.
 *
 * The worker runs on a third node, or on the first owner and then dies with it. A client may cancel the job or look it up at any time.
 *
 * Each macro that begins with BREAK_ violates one rule, and must make the check fail.
 */
#define DONE 1
#define CANCELLED 2
#define OTHER (1 - owner)

bool alive[2] = true;
bool open[2] = true; /* the job has not ended in this copy */
bool marked[2];      /* the revision of its status says that it is cancelled */
byte outcomes[2];    /* a set of DONE and CANCELLED */
bit owner;
bool wasKilled;

/* The memory of the owner. */
bool leased;     /* a worker may have the job */
byte decided;    /* an outcome that is not yet on both disks */
bool isAnswered; /* the replica has committed that outcome */

bool isWorkerOnOwner;
bool running;
bool hasReport; /* the node of the worker keeps the result */
bool isKnownDone;

/* What clients were told. */
byte reported;
bool isStopping;

/* The owner does not show an outcome until it is settled. */
#ifdef BREAK_SETTLED
#define SHOWN(n) (alive[n] -> outcomes[n] | (n == owner -> decided : 0) : 0)
#else
#define SHOWN(n) (alive[n] && !(n == owner && decided != 0) -> outcomes[n] : 0)
#endif
#define BEST(set) ((set) & DONE -> DONE : (set))
#define FREE (open[owner] && decided == 0)

active proctype mesh() {
  byte found;
  if
  :: isWorkerOnOwner = true
  :: skip
  fi;
  do
  :: atomic { /* a grant */
       FREE && !leased && !marked[owner] ->
       assert(reported == 0 && !isStopping && !isKnownDone);
       leased = true;
       running = true
     }
  :: atomic { running -> running = false; hasReport = true; isKnownDone = true }
  :: atomic { running -> running = false }
  :: atomic { /* a report of a failure, or the answer to an inquiry */
       leased && !running && !hasReport -> leased = false
     }
  :: atomic { FREE && hasReport ->
       decided = DONE;
#ifdef BREAK_KEPT_RESULT
       hasReport = false
#endif
     }
  :: atomic { hasReport && !open[owner] && decided == 0 -> hasReport = false }

  :: atomic { FREE && !leased -> decided = CANCELLED }
  :: atomic { FREE && leased -> marked[owner] = true }
  :: atomic { marked[owner] && alive[OTHER] -> marked[OTHER] = true }
#ifdef BREAK_COPIED_MARK
  :: atomic { marked[owner] -> isStopping = true }
#else
  :: atomic { marked[owner] && (marked[OTHER] || !alive[OTHER]) -> isStopping = true }
#endif

  :: atomic { /* one merge, and one commit */
       decided != 0 && alive[OTHER] ->
       outcomes[OTHER] = outcomes[OTHER] | decided;
       open[OTHER] = false;
       isAnswered = true
     }
#ifdef BREAK_ONE_MERGE
  :: atomic { decided != 0 && alive[OTHER] -> open[OTHER] = false }
#endif
#ifdef BREAK_REPLICA_FIRST
  :: atomic { decided != 0 -> outcomes[owner] = outcomes[owner] | decided; open[owner] = false }
#endif
  :: atomic { decided != 0 && (isAnswered || !alive[OTHER]) ->
       outcomes[owner] = outcomes[owner] | decided;
       open[owner] = false;
       decided = 0;
       isAnswered = false
     }

  :: atomic { /* a look-up */
       found = SHOWN(0) | SHOWN(1);
       found = BEST(found);
       assert(found != 0 || open[owner] || decided != 0);
       assert(reported == 0 || found == reported || (found == 0 && decided != 0));
       reported = (found != 0 -> found : reported);
       found = 0
     }

  :: atomic { !wasKilled -> wasKilled = true; alive[OTHER] = false }
  :: atomic { /* the owner is killed, and its successor asks the workers before it grants the job */
       !wasKilled ->
       wasKilled = true;
       alive[owner] = false;
       owner = OTHER;
       leased = true;
       decided = 0;
       isAnswered = false;
       running = running && !isWorkerOnOwner;
       hasReport = hasReport && !isWorkerOnOwner;
       isKnownDone = isKnownDone && !isWorkerOnOwner
     }
  :: atomic { /* a server returns, and the copies merge */
       !alive[OTHER] ->
       alive[OTHER] = true;
       open[0] = open[0] && open[1];
       marked[0] = marked[0] || marked[1];
       outcomes[0] = outcomes[0] | outcomes[1];
       open[1] = open[0];
       marked[1] = marked[0];
       outcomes[1] = outcomes[0]
     }
  od
}
