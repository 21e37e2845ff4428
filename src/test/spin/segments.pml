/*
 * The copies of one segment on three nodes, of which one has a faulty disk. docs/internals/segments.md explains the protocol, and
 * scripts/nexusd-model checks this model.
 *
 * The model follows one job. The jobs of a segment share only their assignment, so what holds for one job holds for each.
 *
 * The network never forgets a message. Whatever was sent can arrive at any node, at any later time, any number of times, or never.
 * No step depends on a timeout: any node may begin a new assignment at any time, as after a false suspicion.
 *
 * Each macro that begins with BREAK_ violates one rule, and must make the check fail.
 */
#define NODES 3
#define NOBODY NODES

/*
 * There are two checks, and each leaves out the rules that only the other needs. The check of losses grants jobs without digests, and the
 * check of ends (CHECK_ENDS) deletes bodies without acknowledgements. Both thereby allow more than the protocol does.
 */
#ifndef ASSIGNMENTS
#ifdef CHECK_ENDS
#define ASSIGNMENTS 2
#else
#define ASSIGNMENTS 3
#endif
#endif

/* What a disk has of the job. */
#define NOTHING 0
#define BODY 1
#define END 2

/* An assignment is one byte, so that comparing bytes compares epoch, owner and replica in turn. */
#define ASSIGNMENT(epoch, owner, replica) ((epoch) * 16 + (owner) * 4 + (replica))
#define EPOCH(a) (assignment[a] / 16)
#define OWNER(a) (assignment[a] / 4 % 4)
#define REPLICA(a) (assignment[a] % 4)
#define NAMES(a, node) (OWNER(a) == (node) || REPLICA(a) == (node))
#define HAS(set, node) (((set) >> (node)) & 1)
#define SEVERAL(set) (((set) & ((set) - 1)) != 0)

/* The disks. */
byte disk[NODES];
byte known[NODES];        /* the highest assignment, as an index into assignment[] */

/* The memories. */
byte uncommitted;         /* the nodes that have the body only in memory */
byte unanswered[NODES];   /* the nodes whose digests this process still awaits */

/* The messages that were sent. */
byte assignment[ASSIGNMENTS];
byte assignments;
bool bodySent;
bool endSent;
byte stored[ASSIGNMENTS]; /* the nodes that have acknowledged the job under each assignment */
byte everStored;          /* their union */

/* What only the checks read. */
byte faulty;
byte owesEnd;             /* the processes at whose start a good disk had the end */

#define GOOD_DISK_HAS(what) \
  ((faulty != 0 && disk[0] >= (what)) || (faulty != 1 && disk[1] >= (what)) || (faulty != 2 && disk[2] >= (what)))

#define STORED_BY_ALL(a, set) (HAS(set, OWNER(a)) && HAS(set, REPLICA(a)))

#if defined(BREAK_DELETION) || defined(CHECK_ENDS)
/* The node infers from the assignment that others have the job. */
#define MAY_DELETE(a) true
#elif defined(BREAK_TWO_COPIES)
/* An assignment without a replica is enough. */
#define MAY_DELETE(a) (HAS(stored[a], OWNER(a)) && (REPLICA(a) == NOBODY || HAS(stored[a], REPLICA(a))))
#elif defined(BREAK_CURRENT_ACKNOWLEDGEMENT)
/* An acknowledgement under an earlier assignment counts. */
#define MAY_DELETE(a) (REPLICA(a) != NOBODY && STORED_BY_ALL(a, everStored))
#else
#define MAY_DELETE(a) (REPLICA(a) != NOBODY && STORED_BY_ALL(a, stored[a]))
#endif

#if defined(CHECK_ENDS)
#define MAY_ACKNOWLEDGE(n) false
#elif defined(BREAK_OWN_CONTENT)
/* A node without room acknowledges the message although it has not taken the body. */
#define MAY_ACKNOWLEDGE(n) true
#elif defined(BREAK_COMMIT)
#define MAY_ACKNOWLEDGE(n) (disk[n] != NOTHING || HAS(uncommitted, n))
#else
#define MAY_ACKNOWLEDGE(n) (disk[n] != NOTHING)
#endif

#ifdef CHECK_ENDS
#define IS_UNDECIDED true
#else
/* No step takes an end from a good disk, so nothing can be lost after one has it. */
#define IS_UNDECIDED !GOOD_DISK_HAS(END)
#endif

inline restart(n) {
#ifdef CHECK_ENDS
#ifndef BREAK_DIGEST
  unanswered[n] = 7 & ~(1 << n);
#endif
  owesEnd = (GOOD_DISK_HAS(END) -> owesEnd | (1 << n) : owesEnd);
#endif
  uncommitted = uncommitted & ~(1 << n)
}

inline commitEnd(n) {
  disk[n] = END;
  uncommitted = uncommitted & ~(1 << n);
  endSent = true
}

proctype node(byte n) provided (IS_UNDECIDED) {
  byte a, b;
end:
  do
  /* The owner admits the job, or a merge brings its body. A node without room does not take this step. */
  :: d_step {
       (bodySent || n == 0) && disk[n] == NOTHING && !HAS(uncommitted, n) && NAMES(known[n], n) ->
       uncommitted = uncommitted | (1 << n);
       bodySent = true
     }
  :: d_step {
       HAS(uncommitted, n) ->
       assert(disk[n] != END);
       disk[n] = BODY;
       uncommitted = uncommitted & ~(1 << n)
     }

  /* A merge brings the end, or an assignment. */
  :: d_step { endSent && disk[n] != END -> commitEnd(n) }
  :: atomic {
       select(a : 0 .. ASSIGNMENTS - 1);
       known[n] = (assignment[a] > assignment[known[n]] -> a : known[n]);
       a = 0
     }

  /* "Stored" names the job and the assignment that the disk has. */
  :: d_step {
       MAY_ACKNOWLEDGE(n) ->
       stored[known[n]] = (NAMES(known[n], n) -> stored[known[n]] | (1 << n) : stored[known[n]]);
       everStored = everStored | (1 << n)
     }

  /* The only deletion of a body whose job has not ended. */
  :: d_step { disk[n] == BODY && !NAMES(known[n], n) && MAY_DELETE(known[n]) -> disk[n] = NOTHING }

  /* A takeover, a drain or a new replica. There may be no node with room for a replica. */
  :: atomic {
       assignments < ASSIGNMENTS ->
       select(a : 0 .. NODES - 1);
       select(b : 0 .. NODES - 1);
       assignment[assignments] = ASSIGNMENT(EPOCH(known[n]) + 1, a, (a == b -> NOBODY : b));
       known[n] = assignments;
       assignments++;
       a = 0;
       b = 0
     }

  /* A digest answers the question of this process. */
  :: atomic {
       unanswered[n] != 0 ->
       b = (HAS(unanswered[n], 0) -> 0 : (HAS(unanswered[n], 1) -> 1 : 2));
       if
       :: disk[b] == END -> commitEnd(n)
       :: disk[b] != END
#ifdef BREAK_FRESH_DIGEST
       /* It is the delayed answer to an earlier process. */
       :: true
#endif
       fi;
       unanswered[n] = unanswered[n] & ~(1 << b);
       b = 0
     }

  /* The owner grants the job, and its worker finishes it. A known end is final. */
  :: d_step {
       disk[n] == BODY && OWNER(known[n]) == n && unanswered[n] == 0 ->
       assert(!HAS(owesEnd, n));
       commitEnd(n)
     }

  /* A crash. */
  :: d_step { restart(n) }

  /* The faulty disk is lost, goes back in time, or has a damaged row. It may do so any number of times. */
  :: atomic {
       n == faulty ->
       if
       :: disk[n] = NOTHING
       :: bodySent -> disk[n] = BODY
       :: skip
       fi;
       select(a : 0 .. ASSIGNMENTS - 1);
       known[n] = (a < assignments && assignment[a] < assignment[known[n]] -> a : known[n]);
       a = 0;
       restart(n)
     }
  od
}

init {
  atomic {
    select(faulty : 0 .. NODES - 1);
    assignment[0] = ASSIGNMENT(0, 0, 1);
    assignments = 1;
    run node(0);
    run node(1);
    run node(2)
  }
  /* A job that two disks have acknowledged may be confirmed. From then on, the job or its end is always on a good disk. */
end:
  atomic { SEVERAL(everStored) && !GOOD_DISK_HAS(BODY) -> assert(false) }
}
